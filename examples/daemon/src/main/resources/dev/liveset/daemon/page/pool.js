// Polls the host twice a second, and updates only the parts of the page that have changed.
const $ = id => document.getElementById(id);
// The sign and the colour for each state of a host or a VM. The words come from the host, so they match the commands'.
const LOOKS = {
  online: ["●", "good"], running: ["●", "good"], offline: ["○", "bad"], "not responding": ["◌", "bad"], down: ["○", "bad"],
  unknown: ["?", "care"], maintenance: ["⊘", ""], "shut down": ["–", ""], stopped: ["–", ""],
};
const CHANGING = ["◐", "care"];
const PROTECTIONS = [["restart", "restart"], ["best-effort", "best-effort"], ["unprotected", "none"]];
const SAMPLES = 20, PAGE = 50, FEW_HOSTS = 16;
const byName = new Intl.Collator("en", { numeric: true }).compare;
const URGENCIES = ["critical", "warning", "notice"];
const isAmiss = vm => vm[6] === "down" || vm[6] === "unknown";
const SORTS = {
  name: (a, b) => byName(a[1], b[1]),
  state: (a, b) => isAmiss(b) - isAmiss(a) || byName(a[6], b[6]),
  host: (a, b) => byName(hostName(a[7]), hostName(b[7])),
  memory: (a, b) => a[5] - b[5],
  order: (a, b) => (a[8] < 0) - (b[8] < 0) || a[8] - b[8], // Negative numbers start last.
  protection: (a, b) => byName(a[2], b[2]),
};
// Until the user chooses a column, a VM that is started or stopped keeps its row.
let sort = (a, b) => isAmiss(b) - isAmiss(a);
let pool = { hosts: [], vms: [], table: "" }, vms = [], page = 0, isTolerateEdited = false, answered = Date.now();

const text = (node, value) => { if (node.textContent !== value) node.textContent = value; };
const kind = (node, value) => { if (node.className !== value) node.className = value; };
function make(parent, tag, value = "", name = "") {
  const node = parent.appendChild(document.createElement(tag));
  if (value) node.textContent = value;
  if (name) node.className = name;
  return node;
}
const putAt = (parent, index, node) => { if (parent.children[index] !== node) parent.insertBefore(node, parent.children[index]); };
const many = (count, what) => count + " " + what + (count === 1 ? "" : "s");
const amount = mib => mib < 1024 ? mib + " MiB" : +(mib / 1024).toFixed(1) + " GiB";
const hostName = index => pool.hosts[index]?.[0] ?? "";
function button(parent, action, name = "") {
  const node = make(parent, "button", "", name);
  node.type = "button";
  node.onclick = action;
  return node;
}
function label(node, word, about) {
  text(node, word);
  node.setAttribute("aria-label", word + ": " + about);
}

// Asks before a disruptive command. The command is fixed now, because the pool may change while the dialog is open.
function ask(question, verb, send, targets = []) {
  text($("question"), question);
  text($("yes"), verb);
  $("destination").hidden = !targets.length;
  $("target").replaceChildren();
  for (const [name, , , , , used, memory] of targets) make($("target"), "option", `${name} (${amount(Math.max(0, memory - used))} free)`).value = name;
  $("yes").onclick = () => { $("confirm").close(); send($("target").value); };
  $("confirm").showModal();
}

// A cell with a sign and a word, so that neither colour nor sign is needed alone.
function stateCell(row) {
  const cell = make(row, "td"), mark = make(cell, "span", "", "mark"), word = make(cell, "span");
  mark.setAttribute("aria-hidden", "true");
  return (state, more = "") => {
    const [sign, look] = LOOKS[state] || CHANGING;
    text(mark, sign);
    text(word, state + more);
    kind(cell, look);
  };
}

// How long ago something last came, as a lane of the last samples: low is fresh, × is later than the timeout.
function laneCell(row) {
  const cell = make(row, "td", "", "signal"), lane = make(cell, "span", "", "lane"), word = make(cell, "span");
  let samples = "";
  lane.setAttribute("aria-hidden", "true");
  return (age, timeout) => {
    const late = age < 0 ? 4 : Math.min(4, Math.floor(4 * age / timeout));
    samples = (samples + "▁▃▅▇×"[late]).slice(-SAMPLES);
    text(lane, samples);
    text(word, age < 0 ? "never" : late === 0 ? "ok" : age < 60000 ? (age / 1000).toFixed(1) + " s ago" : "over 1 min ago");
  };
}

function hostRow(name) {
  const row = make(document.querySelector("#hosts tbody"), "tr");
  make(row, "th", name).scope = "row";
  const drawn = { state: stateCell(row), rack: make(row, "td", "", "rack") }, memory = make(row, "td");
  drawn.meter = make(memory, "meter");
  drawn.meter.setAttribute("aria-hidden", "true");
  drawn.memory = make(memory, "span");
  drawn.count = button(make(row, "td"), () => { $("find").value = name; find(); $("vm-section").scrollIntoView(); }, "count");
  drawn.heard = laneCell(row);
  drawn.seen = laneCell(row);
  drawn.maintenance = button(make(row, "td", "", "actions"), () => drawn.isOut
    ? order({ host: name, action: "on" }, "Exit maintenance on " + name)
    : ask(`Migrate all VMs off ${name} and take it out of the pool?`, "Enter maintenance",
      () => order({ host: name, action: "maintenance" }, "Maintenance on " + name)));
  return drawn;
}

const hostRows = [];
let hostNames = "";
function drawHosts() {
  const names = JSON.stringify(pool.hosts.map(host => host[0]));
  if (names !== hostNames) { // hosts have come or gone
    hostNames = names;
    hostRows.length = 0;
    document.querySelector("#hosts tbody").replaceChildren();
    kind($("hosts"), pool.hosts.length <= FEW_HOSTS ? "few" : "");
  }
  $("hosts").classList.toggle("racks", pool.hosts.some(host => host[8]));
  pool.hosts.forEach(([name, slot, heard, seen, state, used, memory, count, rack = ""], index) => {
    if (slot === "vacant") return;
    const drawn = hostRows[index] ??= hostRow(name);
    drawn.state(state, name === pool.master ? ", master" : "");
    text(drawn.rack, rack);
    drawn.meter.hidden = memory <= 0;
    drawn.meter.value = memory > 0 ? used / memory : 0;
    text(drawn.memory, memory < 0 ? "unknown" : amount(used) + " of " + amount(memory));
    label(drawn.count, many(count, "VM"), "show the VMs on " + name);
    drawn.heard(heard, pool.timeouts[0]);
    drawn.seen(seen, pool.timeouts[1]);
    drawn.isOut = state.endsWith("maintenance");
    label(drawn.maintenance, drawn.isOut ? "Exit maintenance" : "Enter maintenance", name);
  });
}

function migrate([id, name, , , , , , host]) {
  const targets = pool.hosts.filter((other, index) => other[4] === "online" && index !== host);
  if (!targets.length) return say(`Migrate ${name}: no other host is online.`);
  ask(`Migrate ${name} from ${hostName(host)}?`, "Migrate",
    target => order({ vm: id, action: "migrate", host: target }, `Migrate ${name} to ${target}`), targets);
}

function vmRow(body) {
  const row = make(body, "tr"), head = make(row, "th");
  head.scope = "row";
  const drawn = { row, head, state: stateCell(row), host: make(row, "td"), memory: make(row, "td", "", "number") };
  drawn.order = make(row, "td", "", "order");
  drawn.select = make(make(row, "td"), "select");
  for (const [value, word] of PROTECTIONS) make(drawn.select, "option", word).value = value;
  drawn.select.onchange = async () => {
    if (!await order({ vm: drawn.vm[0], protection: drawn.select.value }, drawn.vm[1])) drawn.select.value = drawn.vm[2];
  };
  const actions = make(row, "td", "", "actions");
  drawn.start = button(actions, () => order({ vm: drawn.vm[0], action: "start" }, "Start " + drawn.vm[1]), "start");
  drawn.stop = button(actions, () => {
    const [id, name] = drawn.vm;
    ask(`Shut down ${name}? It stays stopped until you start it.`, "Stop", () => order({ vm: id, action: "stop" }, "Stop " + name));
  }, "stop");
  drawn.migrate = button(actions, () => migrate(drawn.vm), "migrate");
  return drawn;
}

// A row belongs to one VM for good, so that an open menu or a focused button never comes to mean another VM.
const vmRows = new Map();
function drawVms() {
  const last = Math.max(0, Math.ceil(vms.length / PAGE) - 1);
  page = Math.min(page, last);
  const body = document.querySelector("#vms tbody"), first = page * PAGE, some = vms.slice(first, first + PAGE);
  for (const [id, drawn] of vmRows) {
    if (some.some(vm => vm[0] === id)) continue;
    drawn.row.remove();
    vmRows.delete(id);
  }
  some.forEach((vm, index) => {
    const [id, name, protection, , , mib, state, host, startOrder, delay] = vm, drawn = vmRows.get(id) ?? vmRow(body);
    vmRows.set(id, drawn);
    putAt(body, index, drawn.row);
    if (document.activeElement !== drawn.select || drawn.vm[2] !== protection) drawn.select.value = protection;
    drawn.vm = vm;
    text(drawn.head, name);
    drawn.state(state);
    text(drawn.host, hostName(host));
    text(drawn.memory, amount(mib));
    text(drawn.order, (startOrder < 0 ? "last" : startOrder) + (delay ? `, then ${delay / 1000} s` : ""));
    drawn.select.setAttribute("aria-label", "Protection of " + name);
    drawn.select.disabled = !$("token").value;
    label(drawn.start, "Start", name);
    label(drawn.stop, "Stop", name);
    label(drawn.migrate, "Migrate", name);
    drawn.start.hidden = state !== "stopped" && state !== "down";
    drawn.stop.hidden = state === "stopped" || state === "stopping";
    drawn.migrate.hidden = state !== "running";
  });
  text($("shown"), vms.length ? `${first + 1}–${first + some.length} of ${many(vms.length, "VM")}` : pool.vms.length ? "No VM matches the filter." : "The pool has no VMs.");
  $("pages").hidden = last === 0;
  $("previous").disabled = page === 0;
  $("next").disabled = page === last;
}

function find(onPage = 0) {
  const wanted = $("find").value.trim().toLowerCase();
  const fits = vm => !wanted || vm[1].toLowerCase().includes(wanted) || hostName(vm[7]).toLowerCase() === wanted;
  vms = pool.vms.filter(fits).sort((a, b) => sort(a, b) || SORTS.name(a, b));
  page = onPage;
  drawVms();
}

function sortBy(heading) {
  const sign = heading.parentElement.getAttribute("aria-sort") === "ascending" ? -1 : 1;
  document.querySelector("[aria-sort]")?.removeAttribute("aria-sort");
  heading.parentElement.setAttribute("aria-sort", sign > 0 ? "ascending" : "descending");
  sort = (a, b) => sign * SORTS[heading.dataset.sort](a, b);
  find();
}

function turn(pages) {
  find(page + pages);
  $("vm-section").scrollIntoView();
}

// Lines that stay are not touched, so that a screen reader says only what is new.
function drawAlerts() {
  const list = $("alerts"), wanted = new Map(!pool.alerts.length ? [["None.", "none"]]
    : pool.alerts.map((sentence, index) => [sentence, pool.urgencies[index]]).sort((a, b) => URGENCIES.indexOf(a[1]) - URGENCIES.indexOf(b[1])));
  for (const line of [...list.children]) if (!wanted.has(line.textContent)) line.remove();
  const there = new Map([...list.children].map(line => [line.textContent, line]));
  [...wanted].forEach(([sentence, urgency], index) => putAt(list, index, there.get(sentence) ?? alertLine(sentence, urgency)));
}

function alertLine(sentence, urgency) {
  const [, advice, command] = sentence.match(/^(.*?: )(liveset .*)$/) || ["", sentence];
  const line = make($("alerts"), "li", advice, urgency);
  if (command) make(line, "code", command);
  return line;
}

const drawnLists = {};
function drawList(id, items) {
  const content = JSON.stringify(items);
  if (content === drawnLists[id]) return;
  drawnLists[id] = content;
  $(id).replaceChildren();
  for (const [at, sentence, detail] of items) {
    const line = make($(id), "li"), time = new Date(at), isToday = time.toDateString() === new Date().toDateString();
    make(line, "time", isToday ? time.toLocaleTimeString("sv") : time.toLocaleString("sv")); // 2026-01-31 08:03:11
    line.append(sentence);
    if (detail) make(line, "p", detail);
  }
}

function drawState() {
  const online = pool.hosts.filter(host => host[1] === "online" && host[4] !== "not responding").length;
  const isKnown = pool.hosts.some(host => host[0] === pool.by && host[1] === "online");
  const tolerates = !pool.ha || pool.tolerates < 0 ? "" : ` The pool can tolerate ${many(pool.tolerates, "host failure")}; the target is ${pool.tolerate}.`;
  text($("pool"), pool.pool);
  document.title = (pool.alerts.length ? `(${pool.alerts.length}) ` : "") + pool.pool;
  text($("state"), !isKnown ? "This host is offline, so it does not know the state of the pool."
    : `${online} of ${many(pool.hosts.filter(host => host[1] !== "vacant").length, "host")} online. Master: ${pool.master || "none"}. HA is ${pool.ha ? "on" : "off"}.${tolerates}`);
  text($("ha"), pool.ha ? "Turn HA off" : "Turn HA on");
  text($("failover-time"), pool.failoverTime || "");
  text($("statefile"), pool.statefile ? `Statefile: ${pool.statefile} (${pool.statefileAccess ? "accessible" : "not accessible"})` : "");
  if (!isTolerateEdited && document.activeElement !== $("tolerate")) $("tolerate").value = pool.tolerate;
}

// A refusal stays until it is clicked, so that there is time to read it.
let fading;
function say(sentence, fades = false) {
  clearTimeout(fading);
  text($("said"), sentence);
  if (fades) fading = setTimeout(() => say(""), 15000);
}

// Resolves to whether the pool has accepted the command.
async function order(fields, about) {
  say(about + "…");
  try {
    const answer = await fetch("order", {
      method: "POST", body: new URLSearchParams(fields), headers: { Authorization: "Bearer " + $("token").value.trim() },
    });
    const reply = (await answer.text()).trim();
    say(about + ": " + (answer.ok && fields.action ? "Accepted." : reply), answer.ok);
    return answer.ok;
  } catch {
    say(about + ": The host did not answer. Check whether the change took effect before you try again.");
    return false;
  }
}

async function follow() {
  try {
    const answer = await fetch("picture?vms=" + encodeURIComponent(pool.table), { signal: AbortSignal.timeout(5000) });
    if (!answer.ok) throw new Error(await answer.text());
    const next = await answer.json(), listed = next.vms;
    pool = { ...next, vms: listed || pool.vms };
    answered = Date.now();
    document.body.classList.remove("lost");
    drawState();
    drawAlerts();
    drawHosts();
    $("failover").hidden = !pool.failovers.length;
    drawList("failovers", pool.failovers);
    $("events").hidden = !pool.news.length;
    drawList("news", pool.news);
    if (listed) find(page);
  } catch {
    document.body.classList.add("lost");
    text($("state"), `The host has not answered for ${Math.round((Date.now() - answered) / 1000)} s. This page shows its last report.`);
  }
  setTimeout(follow, document.hidden ? 5000 : 500);
}

function unlock() {
  $("orders").disabled = !$("token").value;
  document.body.classList.toggle("admin", !$("orders").disabled);
  drawVms();
}

$("find").oninput = () => find();
$("previous").onclick = () => turn(-1);
$("next").onclick = () => turn(1);
for (const heading of document.querySelectorAll("[data-sort]")) heading.onclick = () => sortBy(heading);
$("no").onclick = () => $("confirm").close();
$("said").onclick = () => say("");
$("token").oninput = () => {
  unlock();
  sessionStorage.setItem("token", $("token").value);
};
// Enter would submit the form, and set a number that the user has not looked at.
$("token").onkeydown = event => event.key !== "Enter";
$("ha").onclick = () => pool.ha
  ? ask("Turn HA off? The VMs of a failed host will not restart until you turn it on again.", "Turn HA off", () => order({ ha: "off" }, "HA"))
  : order({ ha: "on" }, "HA");
$("tolerate").oninput = () => { isTolerateEdited = true; };
$("change").onsubmit = async event => {
  event.preventDefault();
  const tolerate = $("tolerate").value;
  if (await order({ tolerate }, "Host failures to tolerate")) isTolerateEdited = $("tolerate").value !== tolerate;
};
follow();
// This comes last, because a browser may forbid storage.
$("token").value = sessionStorage.getItem("token") ?? "";
if ($("token").value) unlock();
