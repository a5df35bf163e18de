/** Open the search from the header, with the slash key, or for `?q=`. Its script and its index load only then. */
import { closePops, startDialog } from "./dialogs.js";
import { byId, hasModifier } from "./dom.js";
import { shortcutKey } from "./keyboard.js";
import { readStored } from "./storage.js";

export function startSearch() {
  const link = document.getElementById("search-open");
  if (!(link instanceof HTMLAnchorElement)) return;
  const dialog = startDialog("search");
  const field = byId("search-words", HTMLInputElement);
  const status = byId("search-status");
  const script = new URL("../search/results.js", import.meta.url).href;
  let isRequested = false;
  /** @param {Event} [event] */
  const open = (event) => {
    event?.preventDefault();
    closePops();
    dialog.showModal();
    field.select();
    if (isRequested) return;
    isRequested = true;
    import(script)
      .then(({ startResults }) => startResults(new URL(link.href)))
      .catch(() => (status.textContent = status.dataset.failed ?? ""));
  };
  for (const opener of document.querySelectorAll("[data-search]")) opener.addEventListener("click", open);
  document.addEventListener("keydown", (event) => {
    const isBusy = document.querySelector("dialog[open], :is(input, textarea, select, [contenteditable]):focus");
    const key = shortcutKey(event);
    if (key === "/" && !isBusy && !hasModifier(event) && readStored("single-keys") !== "off") open(event);
  });
  dialog.addEventListener("keydown", (event) => {
    if (event.key !== "Escape" || event.isComposing) return;
    // Otherwise, it would only empty the field, and also close what's behind the dialog.
    event.preventDefault();
    event.stopPropagation();
    dialog.close();
  });
  field.value = new URLSearchParams(location.search).get("q") ?? "";
  if (field.value) open();
}
