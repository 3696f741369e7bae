import { useState } from "react";
import { cli, format, useApi } from "../lib";
import { Badge, Button, Empty, FormDialog, Link, Loaded, Notice, Page, Section, Table, type Column } from "../ui";
import { balancing, carryOut, maxAtOnce } from "./balancing";
import type { LoadChange, Move, Plan } from "./types";

const percent = (value: number | null) => (value === null ? "–" : `${value} %`);

const brokerColumns: Column<LoadChange>[] = [
  {
    title: "Broker",
    cell: row => (
      <>
        <Link to={`/brokers/${row.id}`}>Broker {row.id}</Link> {row.remark && <Badge tone="warn">{row.remark}</Badge>}
      </>
    ),
  },
  { title: "Replicas", cell: row => `${format.count(row.before.replicas)} → ${format.count(row.after.replicas)}`, numeric: true },
  { title: "Preferred leader of", cell: row => `${format.count(row.before.leaders)} → ${format.count(row.after.leaders)}`, numeric: true },
  { title: "Size", cell: row => `${format.bytes(row.before.bytes)} → ${format.bytes(row.after.bytes)}`, numeric: true },
  { title: "Disk in use", cell: row => `${percent(row.diskPercentBefore)} → ${percent(row.diskPercentAfter)}`, numeric: true },
];

const moveColumns: Column<Move>[] = [
  { title: "Topic", cell: row => <Link to={`/topics/${row.topic}`}>{row.topic}</Link>, value: row => row.topic },
  { title: "Partition", cell: row => row.partition, numeric: true },
  { title: "Brokers", cell: row => `${row.from.join(", ")} → ${row.to.join(", ")}`, numeric: true },
  { title: "To copy", cell: row => format.bytes(row.bytes), value: row => row.bytes, numeric: true },
];

const describe = (moves: Move[]) =>
  `${format.plural(moves.length, "partition")}, with ${format.bytes(moves.reduce((sum, move) => sum + move.bytes, 0))} to copy`;

export function BalancePage() {
  const { run, error } = balancing.use();
  return (
    <Page title="Balance" parent={{ label: "Brokers", to: "/brokers" }} cli={cli("cluster", "balance", "--dry-run")}>
      {error && <Notice tone="bad">{error}</Notice>}
      {run ? (
        <Section title="Moving" actions={<Button onClick={run.stop}>Begin no more moves</Button>}>
          <Notice>
            <span role="status">
              {format.count(run.done)} of {format.plural(run.plan.moves.length, "partition")} done.
            </span>{" "}
            Keep this tab open. Otherwise only the moves that have begun are finished.
          </Notice>
          {run.waits.map(wait => (
            <Notice key={wait} tone="warn">
              {wait}
            </Notice>
          ))}
          <Brokers plan={run.plan} />
        </Section>
      ) : (
        <NewPlan />
      )}
    </Page>
  );
}

function Brokers({ plan }: { plan: Plan }) {
  return <Table caption="Before and after" columns={brokerColumns} rows={plan.brokers} rowKey={row => row.id} />;
}

function NewPlan() {
  const loaded = useApi<Plan>("balance", {}, 0);
  return (
    <Loaded from={loaded}>
      {plan => (
        <>
          {plan.warnings.length > 0 && <Notice tone="warn">{plan.warnings.join(" ")}</Notice>}
          {plan.underWay > 0 && (
            <Notice>
              The plan is made for the result of <Link to="/quorum">{format.plural(plan.underWay, "move")} under way</Link>.
            </Notice>
          )}
          <Section title="Before and after">
            <Brokers plan={plan} />
          </Section>
          {plan.moves.length > 0 ? <Moves plan={plan} /> : <Empty title="Nothing needs to move" />}
        </>
      )}
    </Loaded>
  );
}

function Moves({ plan }: { plan: Plan }) {
  const [asks, setAsks] = useState(false);
  const start = (
    <Button kind="primary" changes onClick={() => setAsks(true)}>
      Start
    </Button>
  );
  return (
    <Section title={describe(plan.moves)} actions={start}>
      <Table caption="Moves" columns={moveColumns} rows={plan.moves} rowKey={row => `${row.topic}-${row.partition}`} pageSize={25} />
      {asks && (
        <FormDialog
          title="Start the moves?"
          submit="Move"
          cli={cli("cluster", "balance")}
          onSubmit={() => void carryOut(plan)}
          onClose={() => setAsks(false)}
        >
          <p>
            This changes {describe(plan.moves)}. At most {maxAtOnce} move at once, as fast as they can. To limit the rate, use the command
            with <code>--throttle</code>.
          </p>
        </FormDialog>
      )}
    </Section>
  );
}
