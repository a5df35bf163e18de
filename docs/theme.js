// The theme remembers the color scheme of the first visit. There's no switch for it, so follow the system instead.
addEventListener("pagehide", () => {
  for (const name of Object.keys(localStorage)) if (name.endsWith(".__palette")) localStorage.removeItem(name);
});

// The theme lets wide tables scroll. People with a keyboard must be able to scroll them, too.
addEventListener("load", () => {
  for (const table of document.querySelectorAll(".md-typeset__scrollwrap")) table.tabIndex = 0;
});

// Each copy button is in a <nav>. Screen readers would list all of them as places to go to.
addEventListener("load", () => {
  for (const box of document.querySelectorAll(".md-code__nav")) box.setAttribute("role", "none");
});

// The theme names a search result after its title, although it also shows a path and an excerpt. A name must contain the
// visible text (WCAG 2.5.3), so let the content name it. That still begins with the title.
for (const { shadowRoot } of document.body.children) {
  if (!shadowRoot) continue;
  // theme.css can't reach the search, which is translucent, too.
  const opaque = new CSSStyleSheet();
  opaque.replaceSync("* { --alpha-light: 1 !important; }");
  shadowRoot.adoptedStyleSheets = [opaque];
  new MutationObserver(() => {
    for (const result of shadowRoot.querySelectorAll("[role=option][aria-labelledby]")) {
      result.removeAttribute("aria-labelledby");
      result.removeAttribute("aria-describedby");
    }
  }).observe(shadowRoot, { subtree: true, childList: true, attributeFilter: ["aria-labelledby"] });
}
