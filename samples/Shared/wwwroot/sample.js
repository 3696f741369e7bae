// What the pages of all samples share. Page.cs is the server's side.

export const find = id => document.getElementById(id);

const format = value => typeof value === 'number' ? Math.round(value).toLocaleString('en') : value ?? '';

/** Writes each value into the element that has its name as id. */
export function show(values) {
  for (const [id, value] of Object.entries(values)) find(id).textContent = format(value);
}

export const create = (tag, properties) => Object.assign(document.createElement(tag), properties);

/** Replaces the rows of a tbody. A cell is a text, a number or an element. */
export function fillTable(id, rows) {
  find(id).replaceChildren(...rows.map(cells => {
    const row = create('tr');
    for (const cell of cells) row.appendChild(create('td', { className: typeof cell === 'number' ? 'number' : '' })).append(format(cell));
    return row;
  }));
}

/** Returns a function that takes a growing total, draws its rate for the last 30 seconds into an svg, and returns that rate. */
export function chartRate(id) {
  const points = [], width = 120;
  find(id).setAttribute('viewBox', `0 0 ${width} 100`);
  find(id).setAttribute('preserveAspectRatio', 'none');
  return total => {
    const time = performance.now(), before = points.at(-6) ?? points[0];
    const rate = before ? Math.max(0, (total - before.total) * 1000 / Math.max(250, time - before.time)) : 0;
    if (points.push({ time, total, rate }) > width + 1) points.shift();
    const top = 1.1 * Math.max(10, ...points.map(point => point.rate)), left = width + 1 - points.length;
    const line = points.map((point, i) => `${left + i},${99 - 99 * point.rate / top}`).join(' ');
    find(id).innerHTML = `<polygon points="${left},100 ${line} ${width},100"/><polyline points="${line}"/>`;
    return rate;
  };
}

/** Puts the buttons into the element "controls", and calls the function with each new state of the sample. */
export function watch(onState) {
  find('controls').innerHTML = `
    <button id="load" class="primary">Start the load</button>
    <button id="kill">Kill the broker</button>
    <button id="check">Check the promises</button>
    <span id="status"></span>
    <output id="verdict"></output>`;
  const say = (id, className, textContent) => Object.assign(find(id), { className, textContent });

  find('kill').onclick = () => fetch('sample/broker', { method: 'DELETE' });
  find('check').onclick = async () => {
    find('check').disabled = true;
    say('verdict', 'quiet', 'Reading the log …');
    const verdict = await fetch('sample/check').then(response => response.json()).catch(() => null);
    if (verdict) say('verdict', verdict.holds ? 'good' : 'bad', `${verdict.holds ? '✔' : '✘'} ${verdict.text}`);
    else say('verdict', 'quiet', 'The check could not finish. Try again when the broker and the database are running.');
    find('check').disabled = false;
  };

  const events = new EventSource('sample/events');
  events.onerror = () => {
    say('status', 'bad', '● The application is down');
    events.onmessage = () => { // What comes back at this address may be another sample.
      events.close();
      location.reload();
    };
  };
  events.onmessage = event => {
    const { broker, isBrokerReady, isLoadOn, state, problem } = JSON.parse(event.data);
    show({ load: isLoadOn ? 'Stop the load' : 'Start the load' });
    find('load').onclick = () => fetch('sample/load', { method: isLoadOn ? 'DELETE' : 'PUT' });
    find('kill').disabled = !isBrokerReady;
    if (isBrokerReady === false) say('status', 'bad', '● The broker was killed, and starts again');
    else if (problem) say('status', 'bad', `● ${problem}`);
    else say('status', isBrokerReady ? 'good' : 'quiet', `● Broker on ${broker}`);
    if (!problem) onState(state);
  };
}
