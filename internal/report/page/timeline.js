// This script draws the timeline: a row for each event and a lane for each host. Only the rows near
// the viewport are in the document.

const levels = ['Why', 'Faults and output', 'Messages and files', 'All events'];
const totals = levels.map((_, level) => events.reduce((n, e) => n + (e.level <= level), 0));
const rowHeights = [2, 5, 10, 20, 26, 32], noteHeight = 20;
const runEnd = Math.max(timeline?.end ?? 0, events.at(-1)?.at ?? 0, 1);

const isTraffic = e => e.kind === 'packet' || e.kind === 'message';
const isFile = e => Boolean(e.file);
// A fault on the last level only schedules a kill.
const isFault = e => e.fault && e.level < levels.length - 1 || ['script', 'stall', 'loss', 'damage', 'name'].includes(e.kind) || e.kind === 'exit' && e.fate !== 'exited';
const hostsOf = e => e.hosts ?? [e.host, e.to].filter(Boolean);

// The reader's choices. selected and related are indexes of events.
const view = {level: totals[0] > 1 ? 0 : 1, zoom: -1, selected: -1, related: []};

// The layout. A row is {index, event, top, notes}; its notes are lines above it.
let rows = [], rowHeight = 0, height = 0, arrivals = [];
let lanes = new Map(), lanesLeft = 0, lanesRight = 0;

// bisect returns the index of the first element for which reached is true.
function bisect(list, reached) {
	let low = 0, high = list.length;
	while (low < high) {
		const mid = (low + high) >> 1;
		if (reached(list[mid])) high = mid; else low = mid + 1;
	}
	return low;
}
const rowAt = y => bisect(rows, r => r.top >= y);
const positionOf = index => rows.findIndex(r => r.index === index);
const isNarrow = () => innerWidth <= 760; // as in the style sheet
const middle = r => r.top + rowHeight / 2;
// scrolled returns the diagram's coordinate of the top of the window.
const scrolled = () => -$('diagram').getBoundingClientRect().top;

// findPeriods returns when hosts were down or had a link cut.
function findPeriods() {
	const list = [], down = new Map(), cut = new Map();
	function begin(latest, period) {
		latest.set(period.host, period);
		list.push(period);
	}
	events.forEach((e, index) => {
		if (e.kind === 'exit' && !down.has(e.host)) begin(down, {kind: 'down', host: e.host, first: index, to: Infinity});
		if (e.kind === 'boot' && down.has(e.host)) {
			Object.assign(down.get(e.host), {to: e.at, last: index});
			down.delete(e.host);
		}
		if (e.kind !== 'cut') return;
		for (const host of hostsOf(e)) {
			const open = cut.get(host), to = e.end ?? Infinity;
			if (open?.to >= e.at) open.to = Math.max(open.to, to); else begin(cut, {kind: 'cut', host, first: index, to});
		}
	});
	return list;
}
const periods = findPeriods();

function layOut() {
	const query = $('search').value.trim().toLowerCase();
	const matches = e => [who(e), label(e), e.outcome, e.line, e.via, e.text, e.body, e.file, e.newFile].join(' ').toLowerCase().includes(query);
	const related = new Set(view.related);
	rows = [];
	events.forEach((event, index) => {
		if (query ? matches(event) : event.level <= view.level || related.has(index)) rows.push({index, event});
	});
	$('count').textContent = query && `${rows.length} found`;
	for (const b of $('levels').children) b.setAttribute('aria-pressed', !query && totals[b.value] === totals[view.level]);

	rowHeight = rowHeights[view.zoom] ?? (rows.length <= 10 || isNarrow() ? 32 : rows.length < 60 ? 26 : 20);
	const pauses = Float64Array.from(rows, (r, i) => i && r.event.at - rows[i - 1].event.at);
	const sorted = pauses.filter(Boolean).sort();
	const longPause = Math.max(1e7, sorted[(sorted.length - 1) >> 1] * (rows.length > 200 ? 50 : 10));
	height = 8;
	rows.forEach((r, i) => {
		r.notes = [];
		if (rowHeight >= 20 && pauses[i] > longPause) r.notes.push(['gap', `${duration(pauses[i])} later`]);
		if (rowHeight >= 20 && r.index === timeline.here) r.notes.push(['passing', 'first difference from a passing run:']);
		r.top = height + r.notes.length * noteHeight;
		height = r.top + rowHeight;
	});
	height += 20;
	arrivals = Float64Array.from(rows.filter(r => r.event.fate === 'delivered'), r => r.event.end ?? 0).sort();
	$('diagram').style.height = `${height}px`;
	placeLanes();
	paint();
}

// placeLanes gives each host a lane. Those without a fact or a visible event get one only if there are few.
function placeLanes() {
	const width = $('diagram').clientWidth, narrow = isNarrow(), busy = new Set(timeline.named);
	for (const r of rows) hostsOf(r.event).forEach(host => busy.add(host));
	const all = [...new Set([...timeline.hosts ?? [], ...busy])];
	const hosts = narrow ? [] : all.filter(host => all.length <= 5 || busy.has(host));
	lanesRight = width - (narrow ? 4 : 28);
	lanesLeft = lanesRight - Math.min(hosts.length * 170, Math.max(width * .33, width - 800));
	const step = (lanesRight - lanesLeft) / hosts.length, slanted = step < 80 && hosts.some(host => host.length * 9 > step);
	lanes = new Map(hosts.map((host, i) => [host, lanesLeft + (i + .5) * step]));
	$('rows').style.cssText = `--lanes:${width - lanesLeft + 8}px; --time:${seconds(runEnd).length}ch; font-size:${rowHeight < 20 ? 8 : narrow ? 12 : 14}px`;
	$('hosts').hidden = !hosts.length;
	$('hosts').classList.toggle('slanted', slanted);
	$('hosts').innerHTML = render(hosts.map(host =>
		html`<span class="${!busy.has(host) && 'idle'}" title="${host}" style="left:${lanes.get(host)}px; max-width:${slanted ? 72 : step}px">${host}</span>`));
}

// yOfTime places a time between the rows around it. Arrivals there are spread evenly, in order.
function yOfTime(time) {
	const next = bisect(rows, r => r.event.at >= time), a = rows[next - 1], b = rows[next];
	if (!a) return 0;
	if (!b) return height;
	const rank = t => bisect(arrivals, at => at > t), first = rank(a.event.at);
	return middle(a) + (b.top - a.top) * (rank(time) - first + .2) / (rank(b.event.at) - first + 1);
}

// yOfEvent places an event on its row or, if it is hidden, between the rows around it.
function yOfEvent(index) {
	const next = bisect(rows, r => r.index >= index), r = rows[next];
	if (r?.index !== index && rows[next - 1]?.event.at === events[index].at) return middle(rows[next - 1]);
	return !r ? height : r.index === index ? middle(r) : r.top;
}

// excerpt returns the text of a row, in which a value of the failure message should be visible.
function excerpt(e) {
	function fromValue(s = '') {
		const list = words(s), i = list.findIndex(word => values.has(word)), offset = list.slice(0, i).join('').length;
		return i < 0 ? '' : offset > 60 ? '…' + s.slice(offset - 24) : s;
	}
	const data = fromValue(e.body ?? e.text).trim();
	return highlight(shorten(fromValue(label(e)) || (data ? `${label(e)} (${data})` : label(e)), 300));
}

function drawRow(r, position) {
	const e = r.event, time = seconds(e.at), previous = position ? seconds(rows[position - 1].event.at) : '';
	let same = 0; // leading digits that did not change
	while (same < time.length && time[same] === previous[same]) same++;
	const content = e.kind === 'check' ? html`<em><b>failure</b></em> <span>${highlight(shorten(label(e), 300))}</span>` : [
		who(e) && html`<b>${who(e)}</b> `,
		html`<span>${isFault(e) && !e.outcome ? html`<em>${excerpt(e)}</em>` : excerpt(e)}</span>`,
		e.outcome && html` <em>${e.outcome}</em>`,
		e.line && html` <code>${e.place ?? e.line}</code>`,
	];
	return [
		r.notes.map(([kind, text], i) => html`<li class="${kind}" style="top:${r.top - (r.notes.length - i) * noteHeight}px"><time></time><span>${text}</span></li>`),
		html`<li class="${e.level === 0 && 'why'} ${r.index === view.selected && 'selected'} ${view.related.includes(r.index) && 'related'}"
			data-event="${r.index}" aria-setsize="${rows.length}" aria-posinset="${position + 1}" style="top:${r.top}px; height:${rowHeight}px"
			><time><i>${time.slice(0, same)}</i>${time.slice(same)}</time> ${content}</li>`,
	];
}

const stroke = (d, color, width = 1, dashes = 'none') => html`<path d="${d}" stroke="var(--${color})" stroke-width="${width}" stroke-dasharray="${dashes}"/>`;

function arrow(x1, y1, x2, y2, color, width, dashes) {
	const angle = Math.atan2(y2 - y1, x2 - x1), barb = turn => `${x2 - 9 * Math.cos(angle + turn)} ${y2 - 9 * Math.sin(angle + turn)}`;
	return [stroke(`M${x1} ${y1}L${x2} ${y2}`, color, width, dashes), rowHeight >= 10 && stroke(`M${barb(.45)}L${x2} ${y2}L${barb(-.45)}`, color, width)];
}

function drawTraffic(r, color, width) {
	const e = r.event, y = middle(r), from = lanes.get(e.host), to = lanes.get(e.to);
	if (e.fate === 'delivered') return arrow(from, y, to, e.end > e.at ? yOfTime(e.end) : y, color, width);
	const x = from + (to - from) * .6; // not on the lane of a host halfway between
	if (!e.dropped) return stroke(`M${from} ${y}H${x}`, color, width, '5 4');
	return [
		r.index === timeline.here && timeline.there?.fate === 'delivered' && timeline.there.to === e.to && arrow(x, y, to, y, 'pass', 1.2, '4 4'),
		stroke(`M${from} ${y}H${x}`, color, width),
		html`<g class="dropped">${stroke(`M${x - 5} ${y - 5}l10 10m0-10l-10 10`, color, 2)}</g>`,
	];
}

function drawSymbol(r) {
	const e = r.event, y = middle(r), strong = e.level === 0 || r.index === view.selected;
	const color = e.outcome || isFault(e) ? 'fault' : strong ? 'ink' : 'faint';
	if (e.kind === 'check') return stroke(`M${lanesLeft} ${y}H${lanesRight}`, 'fault', 2);
	if (isTraffic(e) && crossesHosts(e)) return drawTraffic(r, color, strong ? 1.8 : 1);
	return hostsOf(e).map(host => {
		const x = lanes.get(host);
		if (isFault(e)) return html`<path d="M${x - 7} ${y}l7-7l7 7l-7 7z" fill="var(--fault)"/>`;
		if (!isFile(e)) return html`<circle cx="${x}" cy="${y}" r="3.5" fill="var(--${color})"/>`;
		return [
			e.kind === 'sync' && e.end > e.at && stroke(`M${x} ${y}V${yOfTime(e.end)}`, color, 4),
			html`<path d="M${x - 4} ${y - 4}h8v8h-8z" fill="var(--${e.outcome ? 'paper' : color})" stroke="var(--${color})" stroke-width="1.5"/>`,
		];
	});
}

function drawPeriod(p, top, bottom) {
	const x = lanes.get(p.host), a = Math.max(yOfEvent(p.first), top), b = Math.min(p.last ? yOfEvent(p.last) : yOfTime(p.to), bottom);
	if (!x || b - a < 3) return '';
	return p.kind === 'cut' ? stroke(`M${x} ${a}V${b}`, 'fault', 3, '2 5') : html`<path d="M${x - 6} ${a}h12V${b}h-12z" fill="url(#hatch)"/>`;
}

// paint draws the part of the diagram between two coordinates.
function paint(top = Math.max(0, scrolled() - 300), bottom = top + innerHeight + 600) {
	const first = rowAt(top), visible = rows.slice(first, rowAt(bottom));
	const inFlight = rows.filter((r, i) => i < first && r.event.fate === 'delivered' && r.event.end > rows[first]?.event.at);
	$('rows').innerHTML = render(rowHeight >= 10 && visible.map((r, i) => drawRow(r, first + i)));
	$('lanes').innerHTML = render(lanes.size > 0 && [
		html`<pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">${stroke('M0 0V6', 'faint', 3)}</pattern>`,
		[...lanes.values()].map(x => stroke(`M${x} ${top}V${bottom}`, 'line', 1.5)),
		periods.map(p => drawPeriod(p, top, bottom)),
		[...inFlight.slice(-500), ...visible].map(drawSymbol),
	]);
	paintOverview();
}

// bins divide the run into equal intervals.
const bins = Array.from({length: 400}, () => ({activity: 0}));
for (const e of events) {
	const bin = bins[Math.floor(e.at / runEnd * (bins.length - 1))];
	bin.activity += isTraffic(e) || isFile(e);
	bin.fault ||= isFault(e);
	bin.failure ||= e.kind === 'check';
}

// paintOverview draws the whole run to scale, and shades the part that is in the window.
function paintOverview() {
	const canvas = $('overview'), context = canvas.getContext('2d'), style = getComputedStyle(root);
	canvas.width = canvas.clientWidth * devicePixelRatio;
	canvas.height = canvas.clientHeight * devicePixelRatio;
	context.scale(canvas.width / bins.length, canvas.height);
	function fill(color, ...rect) {
		context.fillStyle = style.getPropertyValue(`--${color}`);
		context.fillRect(...rect);
	}
	const binAt = y => ((rows[rowAt(y)] ?? rows.at(-1))?.event.at ?? 0) / runEnd * (bins.length - 1);
	const left = binAt(scrolled() + $('bar').offsetHeight), peak = Math.log1p(Math.max(1, ...bins.map(bin => bin.activity)));
	const extent = binAt(scrolled() + innerHeight) - left + 1;
	fill(extent < 4 ? 'pass' : 'shade', left, 0, extent, 1);
	fill('line', 0, .8, bins.length, .04);
	bins.forEach((bin, x) => {
		fill('faint', x, .8, .7, -.7 * Math.log1p(bin.activity) / peak);
		if (bin.fault || bin.failure) fill('fault', x, bin.failure ? 0 : .8, 1, 1);
	});
}

function details(e) {
	const fields = {
		time: `${seconds(e.at)} s`,
		host: hostsOf(e).join(e.to ? ' → ' : ', '),
		[e.kind === 'file' ? 'operation' : e.kind]: highlight(label(e)),
		outcome: [e.outcome ?? e.fate, e.end > e.at && `${e.fate ? '' : 'ended'} after ${duration(e.end - e.at)}`],
		data: highlight(e.body ?? (e.size && e.label && e.text || '')),
		addresses: e.src && `${e.src} → ${e.dst} (${[e.proto, e.flags].filter(Boolean).join(' ')})`,
		path: [e.file, e.newFile && ` → ${e.newFile}`],
		size: e.size && [count(e.size, 'byte'), e.off && ` at offset ${e.off}`],
		source: [e.line, e.via && `, called from ${e.via}`, e.line && e.go && `, goroutine ${e.go}`],
		debugger: report.debug && command(`${report.debug} -dst.stop=${e.at}ns`),
	};
	return html`<dl>${Object.entries(fields).map(([name, value]) => render(value) && html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>
		<button class="link" data-key="a">Show surrounding events (a)</button><button class="link" data-key="Escape">Close (Esc)</button>`;
}

const scrollToY = y => scrollBy(0, y - scrolled() - $('bar').offsetHeight - innerHeight / 6);

// select shows the details of an event, or closes them if the event has no row.
function select(index) {
	const r = rows[positionOf(index)];
	view.selected = r ? index : -1;
	$('details').hidden = !r;
	if (r) {
		$('details').innerHTML = details(r.event);
		const y = r.top - scrolled();
		if (y < $('bar').offsetHeight || y + rowHeight > $('details').offsetTop) scrollToY(r.top);
	}
	paint();
}

// change applies new choices and ends the search.
function change(choices) {
	Object.assign(view, choices);
	$('search').value = '';
	layOut();
	select(view.selected);
}

function step(direction, wanted = () => true) {
	const current = positionOf(view.selected);
	let i = current >= 0 ? current + direction : rowAt(scrolled() + $('bar').offsetHeight);
	while (rows[i] && !wanted(rows[i].event)) i += direction;
	if (rows[i]) select(rows[i].index);
}

function zoom(direction) {
	view.zoom = Math.max(0, Math.min(rowHeights.length - 1, rowHeights.indexOf(rowHeight) + direction));
	layOut();
	select(view.selected);
}

const keys = {
	...Object.fromEntries(levels.map((_, level) => [level + 1, () => change({level, zoom: -1})])),
	'/': () => $('search').focus(),
	'?': () => $('help').showModal(),
	'+': () => zoom(1),
	'=': () => zoom(1),
	'-': () => zoom(-1),
	j: () => step(1),
	k: () => step(-1),
	f: () => step(1, e => isFault(e) || e.outcome || e.kind === 'check'),
	a: () => change({level: levels.length - 1}),
	d() {
		root.dataset.theme = root.dataset.theme === 'dark' ? 'light' : 'dark';
		paintOverview();
	},
	Escape() {
		$('search').blur();
		change({selected: -1, related: []});
	},
};

function listen() {
	document.onkeydown = e => {
		if (e.ctrlKey || e.metaKey || e.altKey || !keys[e.key] || $('help').open || e.target === $('search') && e.key !== 'Escape') return;
		e.preventDefault();
		keys[e.key]();
	};
	document.onclick = e => {
		const data = e.target.closest('[data-key], [data-rows], [data-event]')?.dataset ?? {};
		const related = data.rows?.split(',').map(Number);
		if (related) change({related, selected: related[0]});
		if (data.key) keys[data.key]();
		if (data.event && getSelection().isCollapsed) select(+data.event);
	};
	$('keys').onclick = keys['?'];
	$('help').onclick = () => $('help').close();
	$('overview').onclick = e => scrollToY(yOfTime(e.offsetX / e.target.clientWidth * runEnd));
	$('search').oninput = onresize = layOut;
	onscroll = onafterprint = () => paint();
	onbeforeprint = () => paint(0, Math.min(height, 60000));
}

if (timeline) {
	$('timeline').hidden = false;
	$('subject').textContent = `Timeline: ${timeline.subject}, in virtual seconds`;
	$('levels').innerHTML = render(levels.map((name, i) =>
		totals[i] !== totals[i - 1] && html`<button value="${i}" data-key="${i + 1}">${name} <small>${totals[i]}</small></button>`));
	if (levels[options.get('level')]) view.level = +options.get('level');
	$('search').value = options.get('search') ?? '';
	listen();
	layOut();
	if (options.has('event')) select(+options.get('event'));
}
root.dataset.ready = rows.length;
