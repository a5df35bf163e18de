// The theme lets wide tables scroll. People with a keyboard must be able to scroll them, too.
addEventListener("load", () => {
  for (const table of document.querySelectorAll(".md-typeset__scrollwrap")) table.tabIndex = 0;
});
