// This script loads the data and renders the summary. timeline.js follows it in the same module.

const $ = id => document.getElementById(id);
const root = document.documentElement;
const options = new URLSearchParams(location.hash.slice(1));
root.dataset.theme = options.get('theme') ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');

async function load(source) {
	source.remove();
	if (source.type !== 'application/gzip') return JSON.parse(source.textContent);
	const bytes = Uint8Array.from(atob(source.textContent), c => c.charCodeAt(0));
	return new Response(new Response(bytes).body.pipeThrough(new DecompressionStream('gzip'))).json();
}

const {report, failure: summaryOfFailure, gist = [], paths = {}, seeds = [], timeline} = await load($('data'));
const diagnosis = report.diagnosis, facts = (diagnosis ?? report.seen)?.facts ?? [], events = timeline?.rows ?? [];

// Markup is the result of the html template tag, which escapes every value that is not Markup.
class Markup extends String {}
const html = (parts, ...values) => new Markup(parts.reduce((out, part, i) => out + render(values[i - 1]) + part));

function render(value) {
	if (value instanceof Markup) return String(value);
	if (Array.isArray(value)) return value.map(render).join('');
	if (!value && value !== 0) return '';
	return String(value).replace(/[&<>"]/g, c => `&#${c.charCodeAt(0)};`)
		.replace(/(?![\t\n\r])[\p{Cc}\p{Bidi_Control}]/gu, c => '\\u' + c.charCodeAt(0).toString(16).padStart(4, '0'));
}

// highlight marks the values of the failure message. It splits words as event.Words does.
const values = new Set(timeline?.values);
const words = s => s.split(/([\p{L}\p{Nd}_-]+(?:\.+[\p{L}\p{Nd}_-]+)*)/u);
const highlight = s => values.size ? words(s).map(word => values.has(word) ? html`<mark>${word}</mark>` : word) : s;

const seconds = ns => (ns / 1e9).toFixed(6);
const count = (n, noun) => `${n} ${noun}${n === 1 ? '' : 's'}`;
function duration(ns) {
	const [size, unit] = ns >= 1e9 ? [1e9, 's'] : ns >= 1e6 ? [1e6, 'ms'] : [1e3, 'µs'];
	return `${+(ns / size).toPrecision(3)}${unit}`;
}

const crossesHosts = e => e.host && e.to && e.to !== e.host;
// The text of a fault names its hosts.
const who = e => e.kind === 'fault' ? '' : crossesHosts(e) ? `${e.host} → ${e.to}` : e.host ?? 'test';
const label = e => e.label || e.text || (e.kind === 'log' ? '' : e.kind);
const shorten = (s, n) => s.length > n ? s.slice(0, n) + '…' : s;

const section = (title, body) => render(body) && html`<h2>${title}</h2>${body}`;
const fold = (title, body) => render(body) && html`<details><summary>${title}</summary>${body}</details>`;
const unbroken = word => word.startsWith('-') && word.length < 40 ? html`<span class="flag">${word}</span>` : word;
const command = line => line && html`<code class="command" title="Click to copy">${line.split(/( )/).map(unbroken)}</code>`;
const link = (rows, title) => html`<button class="link" data-rows="${rows.join()}">${title}</button>`;

const frame = s => html`<span title="${s.file}">  ${s.function?.split('/').pop()}  ${paths[s.file] ?? s.file.split('/').pop()}:${s.line}</span>\n`;
const stack = s => html`<pre class="note"><b>${s.title}</b>\n${s.frames?.map(frame)}</pre>`;

function failure(f) {
	const message = f.message.startsWith(summaryOfFailure) ? f.message.slice(summaryOfFailure.length).replace(/^\n/, '') : f.message;
	return [
		message && html`<pre>${highlight(message)}</pre>`,
		f.stack && html`<pre class="note">${f.stack.map(frame)}</pre>`,
		f.detail && fold('Details', html`<pre>${f.detail}</pre>`),
	];
}

function fact(f, i) {
	const rows = timeline?.facts[i];
	return html`<div class="fact ${f.linked && 'linked'}">
		${!f.linked && f.subject !== 'value' && html`<span class="note">possibly unrelated</span>`}
		${f.text !== gist[0] && html`<p>${highlight(f.text)}</p>`}
		${f.details && html`<ul>${f.details.map(line => html`<li class="${line.startsWith(' ') && 'frames'}">${highlight(line.trim())}</li>`)}</ul>`}
		${rows && link(rows, count(rows.length, 'event'))}
		${fold('Stacks', f.stacks?.map(stack))}
	</div>`;
}

function evidence(v, i) {
	const rows = timeline?.evidence[i];
	const list = v.details && html`<ul>${v.details.map(line => html`<li>${highlight(line)}</li>`)}</ul>`;
	return html`<div class="evidence ${v.proof}">
		<span class="note"><b>${v.proof}</b>${v.proof === 'required' && ': the test passes without it'}</span>
		${rows && link(rows, count(rows.length, 'event'))}
		<p>${highlight(v.clause)}</p>
		${i < 2 ? list : fold('Details', list)}
		${v.topic === 'race' ? [v.stacks?.slice(0, 2).map(stack), fold('More stacks', v.stacks?.slice(2).map(stack))] : fold('Stacks', v.stacks?.map(stack))}
	</div>`;
}

function evidenceList() {
	const list = diagnosis?.evidence?.map(evidence) ?? [], open = list.length > 5 ? 4 : 5;
	return [list.slice(0, open), fold(`${list.length - open} more`, list.slice(open))];
}

// difference omits times, since the two runs have different ones.
function difference() {
	const here = events[timeline?.here], there = timeline?.there;
	if (!here && !there) return '';
	function side(e) {
		if (!e) return `${(here ?? there).host ?? 'the test'} does nothing more`;
		const outcome = e.outcome ?? (e.kind !== 'exit' && e.fate);
		return [who(e) && html`<b>${who(e)}</b> `, shorten(label(e), 80), outcome && `: ${outcome}`];
	}
	return html`<dl><dt>failing</dt><dd>${side(here)} ${here && link([timeline.here], 'show')}</dd>
		<dt>passing</dt><dd class="passing">${side(there)}</dd></dl>`;
}

// departures has a column for each host. The most telling ones, which come first in the data, are bold.
function departures() {
	const telling = 6;
	const list = (diagnosis?.departures ?? []).map((d, rank) => ({...d, rank})).sort((a, b) => a.at - b.at);
	const item = d => html`<li class="${d.rank < telling && 'telling'}">${link(timeline?.departures[d.rank] ?? [], (d.at / 1e9).toFixed(3) + 's')}
		<span title="${d.text}">${highlight(shorten(d.text, 160))}</span> ${d.repeats && html`<span class="note">and ${d.repeats} similar</span>`}
		${d.stack && fold(d.stack[0].function.split('/').pop(), html`<pre class="note">${d.stack.map(frame)}</pre>`)}</li>`;
	const hosts = [...new Set(list.map(d => d.host))];
	const column = host => html`<div><b>${host}</b><ol>${list.filter(d => d.host === host).map(item)}</ol></div>`;
	return list.length > 0 && html`<div class="departures">${hosts.map(column)}</div>`;
}

// failures keeps the facts of the minimized run apart from those of the seed's original run.
function failures() {
	const [first, ...later] = report.failures ?? [];
	const original = [
		fold(count(later.length + (report.omitted ?? 0), 'later failure'), [later.map(failure), report.omitted && `${report.omitted} not shown`]),
		diagnosis?.inevitable && html`<p class="note">${diagnosis.inevitable}</p>`,
	];
	if (!diagnosis?.minimized) return [
		first && [html`<h2>Failure at ${duration(first.at)}</h2>`, failure(first), original],
		section('Rerun', command(report.rerun)),
	];
	const f = diagnosis.failure;
	return [
		section(`Failure at ${duration(f.at)} of the minimized run`, failure(f)),
		section('Rerun the original run', [command(report.rerun), first?.message !== f.message && fold('Its failure message', first && failure(first)), original]),
		section('Rerun the minimized run', command(report.rerunMinimized)),
	];
}

function summary() {
	const listed = seeds.slice(0, 12).join(', ') + (seeds.length > 12 ? ', …' : '');
	const notice = (...body) => html`<div class="notice">${body}</div>`;
	return html`<p class="note"><b title="${report.package}">${document.title}</b>
			${report.ran > 1 && seeds.length > 0 && `· ${seeds.length} of ${report.ran} seeds failed this check`}${seeds.length > 1 && html`: <span title="${seeds.join(', ')}">${listed}</span>`}</p>
		<h1 class="${summaryOfFailure.length > 130 && 'long'}">${summaryOfFailure}</h1>
		${gist.map(line => html`<p class="gist">${highlight(line)}</p>`)}
		${timeline?.truncated && notice('The run had too many events. Its later messages, file operations and output may be missing.')}
		<div class="columns"><div>
			${section('Seen in the run', facts.map(fact))}
			${section('Evidence', evidenceList())}
			${section('First difference from a passing run', difference())}
			${diagnosis?.remark && html`<p class="note">${diagnosis.remark}</p>`}
			${report.diagnose && notice(`A full diagnosis takes about ${report.diagnose.cpu / 1e9}s of CPU time:`, command(report.diagnose.command))}
			${diagnosis?.complete === false && !report.diagnose && notice('The diagnosis is incomplete because time ran out.', report.continue && [' To continue:', command(report.continue)])}
		</div><div>
			${failures()}
			${section('Notes', report.notes?.map(note => html`<p class="note">${note}</p>`))}
			${section('Not simulated', report.notSimulated?.map(gap => html`<p class="note">${gap}</p>`))}
		</div></div>
		${section('Only in the failing run', departures())}`;
}

$('summary').innerHTML = summary();
document.addEventListener('click', e => {
	const target = e.target.closest('.command');
	if (!target) return;
	getSelection().selectAllChildren(target);
	navigator.clipboard?.writeText(target.textContent).catch(() => {}); // the selection is the fallback
});
