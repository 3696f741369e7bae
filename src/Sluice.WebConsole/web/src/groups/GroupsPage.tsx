import { cli, useApi, useList, type Paged } from "../lib";
import { Empty, Freshness, Loaded, Page, Search, Table } from "../ui";
import { groupColumns } from "./columns";
import type { GroupRow } from "./types";

export function GroupsPage() {
  const list = useList("name");
  const groups = useApi<Paged<GroupRow> & { freshness: Freshness }>("groups", list.query);
  const empty = (
    <Empty title="No groups yet" filteredByAcls cli={cli("consume", "TOPIC", "--group", "me")}>
      A group appears when a consumer with a group id reads a topic.
    </Empty>
  );
  return (
    <Page title="Groups" cli={cli("group", "list")} code="await kafka.Admin.ListGroupsAsync();">
      <div className="toolbar">
        <Search list={list} label="Search groups" />
      </div>
      <Loaded from={groups}>
        {({ items, total, freshness }) => (
          <>
            <Table caption="Groups" columns={groupColumns} rows={items} rowKey={row => row.name} list={list} total={total} empty={empty} />
            <Freshness of={freshness} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
