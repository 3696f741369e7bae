import { chartRate, create, fillTable, find, show, watch } from './sample.js';

const formatTime = at => new Date(at).toISOString().slice(11, 23);
const toCells = event => [formatTime(event.at), event.version, event.type, event.amount || ''];
const getPath = () => `orders/${encodeURIComponent(find('order').value)}`;
const get = path => fetch(path).then(response => response.json());
let events = [];

async function openOrder(id) {
  find('order').value = id || 'my-order';
  events = await get(`${getPath()}/events`);
  fillTable('history', events.map(toCells));
  const times = events.length ? events.map(event => Date.parse(event.at)) : [Date.now()];
  Object.assign(find('moment'), { min: times[0] - 1, max: times.at(-1), value: times.at(-1), disabled: !events.length });
  await showMoment();
}

async function showMoment() {
  const at = find('moment').valueAsNumber;
  const { version, status, total } = await get(`${getPath()}?at=${new Date(at).toISOString()}`);
  if (at !== find('moment').valueAsNumber) return; // The slider has moved on.
  show({ state: `At ${formatTime(at)}: ${version ? `${status}, version ${version}, total ${total}` : 'not placed yet'}` });
  [...find('history').rows].forEach((row, index) => row.style.opacity = index < version ? 1 : .35);
}

find('moment').oninput = showMoment;
find('order').onchange = () => openOrder(find('order').value);
find('changes').onsubmit = async submit => {
  submit.preventDefault();
  const type = submit.submitter.value, amount = ['Placed', 'ItemAdded'].includes(type) ? Math.ceil(Math.random() * 50) : 0;
  const body = JSON.stringify({ version: events.length + 1, type, amount });
  const response = await fetch(`${getPath()}/events`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
  show({ objection: response.ok ? '' : response.status === 409 ? await response.json() : 'The database is down. Try again.' });
  await openOrder(find('order').value);
};

// The rows are replaced faster than a click ends, so pressing is enough.
const createLink = id => create('a', { textContent: id, href: '#order', onpointerdown: () => openOrder(id) });
const commitRate = chartRate('commitChart'), applyRate = chartRate('applyChart');
watch(({ committed, applied, repeats, outbox: { pending, error }, latest }) => {
  show({ committed, applied, repeats, pending, error, commitRate: commitRate(committed), applyRate: applyRate(applied) });
  fillTable('latest', latest.map(event => [createLink(event.orderId), ...toCells(event)]));
});
await openOrder();
