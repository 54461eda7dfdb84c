/** The script of the campaign page: copy buttons, the heat map's tabs and search, and source listings. */
export const SCRIPT = String.raw`
document.documentElement.classList.add("scripted");
const all = (selector, root = document) => [...root.querySelectorAll(selector)];

async function copyCommand(button) {
  const code = button.previousElementSibling;
  try {
    await navigator.clipboard.writeText(code.textContent);
    button.textContent = "Copied";
  } catch {
    // Pages that are served over plain http have no clipboard API.
    getSelection().selectAllChildren(code);
    button.textContent = document.execCommand("copy") ? "Copied" : "Press Ctrl-C";
  }
  button.addEventListener("blur", () => (button.textContent = "Copy"), { once: true });
}

function showTab(index) {
  for (const tab of all("[data-tab]")) tab.setAttribute("aria-pressed", tab.dataset.tab === index);
  for (const panel of all("[data-panel]")) panel.classList.toggle("inactive", panel.dataset.panel !== index);
  searchRules();
}

function searchRules() {
  const words = document.querySelector("#rules input").value.toLowerCase().split(/\s+/).filter(Boolean);
  const panel = document.querySelector("[data-panel]:not(.inactive)");
  panel.classList.toggle("searching", words.length > 0);
  for (const group of all("tbody", panel)) {
    const [head, ...rows] = group.rows;
    const component = head.querySelector("button").textContent;
    for (const row of rows) {
      const status = all(".never, .badge", row).map((element) => element.textContent);
      const text = [component, row.dataset.name, ...status].join(" ").toLowerCase();
      row.hidden = !words.every((word) => text.includes(word));
    }
    group.hidden = rows.every((row) => row.hidden);
  }
  document.querySelector("#rules .nothing").hidden = all("tbody", panel).some((group) => !group.hidden);
}

function renderListing(pre) {
  const hitsOf = new Map(JSON.parse(pre.dataset.lines));
  const armsOf = new Map();
  for (const [line, arms] of JSON.parse(pre.dataset.branches)) armsOf.set(line, [...(armsOf.get(line) ?? []), ...arms]);
  const survivors = JSON.parse(pre.dataset.survivors ?? "[]");
  const table = document.createElement("table");
  for (const [index, text] of pre.textContent.replace(/\n$/, "").split("\n").entries()) {
    const hits = hitsOf.get(index + 1);
    const arms = armsOf.get(index + 1) ?? [];
    const taken = arms.filter((arm) => arm > 0).length;
    const row = table.insertRow();
    row.className = hits === 0 ? "missed" : taken < arms.length ? "partial" : hits > 0 ? "hit" : "";
    const cells = [index + 1, hits === undefined ? "" : hits.toLocaleString("en") + "×", arms.length > 0 ? taken + "/" + arms.length : "", text];
    for (const cell of cells) row.insertCell().textContent = cell;
    if (arms.length > 0) row.cells[2].title = "Hits of each branch: " + arms.join(", ");
    for (const [, survivor] of survivors.filter(([line]) => line === index + 1)) {
      const below = table.insertRow();
      below.className = "survivor";
      for (const cell of ["", "", "", survivor]) below.insertCell().textContent = cell;
    }
  }
  const listing = document.createElement("div");
  listing.className = "listing scroll";
  listing.append(table);
  pre.replaceWith(listing);
}

document.addEventListener("click", ({ target }) => {
  const button = target.closest("button");
  if (button === null) return;
  if (button.hasAttribute("data-copy")) copyCommand(button);
  else if (button.hasAttribute("data-tab")) showTab(button.dataset.tab);
  else button.setAttribute("aria-expanded", button.closest("tbody").classList.toggle("open"));
});
document.addEventListener("input", searchRules);
document.addEventListener("toggle", ({ target }) => all(":scope > pre[data-lines]", target).forEach(renderListing), true);
`;
