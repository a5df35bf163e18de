/**
 * What a teacher's screen shows where, found by looking at its pixels rather than at the page's own bookkeeping.
 * `tests/browser/test_teachers_screen.py` evaluates this file.
 */
(() => {
  const isVisible = (element) =>
    element.checkVisibility({ visibilityProperty: true }) && element.getBoundingClientRect().width > 2;
  const nameOf = (element) =>
    element.id || element.closest(".pop")?.id || element.ariaLabel || element.textContent.trim().slice(0, 40);
  const labelOf = (element) => getComputedStyle(element, "::before").content.replaceAll('"', "");

  /** Whether an element is taken out of the page's flow, so that it can cover anything. */
  const floats = (element) =>
    element.matches("dialog, [popover], .floating") || getComputedStyle(element).position === "fixed";

  /** Return the outermost thing outside the stage that has this element, or null if it's part of the stage. */
  function coverAt(x, y) {
    const hit = document.elementFromPoint(x, y);
    if (!hit || hit.closest("#main > .world, .toasts")) return null;
    let cover = hit;
    for (let element = hit; element; element = element.parentElement) if (floats(element)) cover = element;
    // A click on a dialog's backdrop hits the dialog.
    const { left, right, top, bottom } = cover.getBoundingClientRect();
    return x >= left && x <= right && y >= top && y <= bottom ? cover : null;
  }

  /** Return what covers the stage, and what floats elsewhere. */
  function openThings() {
    const stage = document.querySelector("#main > .world").getBoundingClientRect();
    const covers = new Set();
    for (let x = stage.left + 12; x < stage.right - 8; x += 24)
      for (let y = stage.top + 12; y < stage.bottom - 8; y += 24) covers.add(coverAt(x, y));
    const floating = [...document.querySelectorAll("dialog, [popover], .floating, #lab")].filter(isVisible);
    return [...new Set([...covers, ...floating])]
      .filter((element) => element?.textContent.trim())
      .map((element) => ({
        name: nameOf(element),
        label: labelOf(element),
        coversStage: covers.has(element),
        isInColumn: element.getBoundingClientRect().left >= stage.right,
        isInPanel: element.closest("#panel") !== null && !element.matches("[popover]"),
        heading:
          element.querySelector("#counterexample-title, #inspector-title, #verdict-title, h3")?.textContent ?? "",
      }));
  }

  return { openThings };
})();
