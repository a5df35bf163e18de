/**
 * The lab's editor for Python, with marks on the lines that a run has reached.
 *
 * @import { LineMark as Mark } from "./theater.js"
 */
import * as cm from "codemirror";
import { t } from "../lib/words.js";

/** @type {cm.StateEffectType<Mark[]>} */
const setMarks = cm.StateEffect.define();

/** The marks end with the first edit, because their lines may then mean something else. */
const marks = cm.StateField.define({
  create: () => cm.Decoration.none,
  update(shown, { docChanged, effects, newDoc }) {
    const effect = effects.find((one) => one.is(setMarks));
    return effect ? decorate(effect.value, newDoc) : docChanged ? cm.Decoration.none : shown;
  },
  provide: (field) => cm.EditorView.decorations.from(field),
});

/** @param {Mark[]} all @param {cm.Text} text */
function decorate(all, text) {
  const lines = [...new Set(all.map(({ line }) => line))].map((line) => {
    const here = all.filter((mark) => mark.line === line);
    const attributes = {
      class: here.map(({ kind }) => `is-${kind}`).join(" "),
      "data-actors": [...new Set(here.map(({ actor }) => actor))].join(" ").trim(),
      "data-note": here.find(({ note }) => note)?.note ?? "",
    };
    return cm.Decoration.line({ attributes }).range(text.line(line).from);
  });
  return cm.Decoration.set(lines, true);
}

/**
 * Left to itself, Chromium would add style attributes here, which the security policy forbids.
 * @param {InputEvent} event @param {cm.EditorView} view
 */
function typeOverSelection({ inputType, data }, view) {
  const { state } = view;
  if (inputType !== "insertText" || !data || state.readOnly || state.selection.main.empty) return false;
  view.dispatch(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
  return true;
}

/**
 * Scroll to a line. CodeMirror's own scrolling would also move the page, and on a phone, the stage out of sight.
 * @param {cm.EditorView} view @param {cm.SelectionRange} range @param {{ y: string }} options
 */
function scrollToLine(view, { head }, { y }) {
  if (y !== "center" && y !== "start") return false;
  const [box, { top, height }] = [view.scrollDOM, view.lineBlockAt(head)];
  if (y === "start") box.scrollTop = top - height;
  else box.scrollTop = Math.min(Math.max(box.scrollTop, top + 4 * height - box.clientHeight), top - 2 * height);
  return true;
}

export class CodeEditor {
  /**
   * @param {HTMLElement} host has a shadow root. Only there does CodeMirror add its styles in a way that the security
   *   policy allows.
   * @param {{ onEdit: () => void }} listeners
   */
  constructor(host, { onEdit }) {
    const root = /** @type {ShadowRoot} */ (host.shadowRoot);
    this.view = new cm.EditorView({ root, parent: root });
    this.extensions = [
      cm.gutters({ fixed: false }),
      cm.lineNumbers(),
      cm.history(),
      cm.pythonLanguage,
      cm.indentUnit.of("    "),
      cm.indentOnInput(),
      cm.bracketMatching(),
      cm.highlightSpecialChars(),
      cm.syntaxHighlighting(cm.classHighlighter),
      // The page uses Mod-Enter. After Escape, CodeMirror lets Tab move the focus.
      cm.keymap.of([
        ...cm.defaultKeymap.filter(({ key }) => key !== "Mod-Enter"),
        ...cm.historyKeymap,
        cm.indentWithTab,
      ]),
      cm.EditorView.contentAttributes.of({ "aria-label": t("exercise.editor"), tabindex: "0" }),
      cm.EditorView.updateListener.of(({ docChanged }) => docChanged && onEdit()),
      cm.EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
      cm.EditorView.scrollHandler.of(scrollToLine),
      marks,
    ];
  }

  get code() {
    return this.view.state.doc.toString();
  }

  /** Show other code. Undo doesn't go back beyond it. @param {string} code @param {boolean} isReadOnly */
  open(code, isReadOnly) {
    const extensions = [this.extensions, cm.EditorState.readOnly.of(isReadOnly)];
    this.view.setState(cm.EditorState.create({ doc: code, extensions }));
    // The lines to edit come after the messages.
    const start = this.code.search(/^class \w+\((?!Message\))/m);
    if (start > 0) this.view.dispatch({ effects: cm.EditorView.scrollIntoView(start, { y: "start" }) });
  }

  /** Replace all code, as one step for undo. @param {string} code */
  replace(code) {
    const changes = { from: 0, to: this.view.state.doc.length, insert: code };
    this.view.dispatch({ changes, annotations: cm.isolateHistory.of("full") });
  }

  /** Show only these marks, and scroll to the first. @param {Mark[]} all */
  mark(all) {
    const text = this.view.state.doc;
    const valid = all.filter(({ line }) => Number.isInteger(line) && line >= 1 && line <= text.lines);
    const scroll = valid
      .slice(0, 1)
      .map(({ line }) => cm.EditorView.scrollIntoView(text.line(line).from, { y: "center" }));
    this.view.dispatch({ effects: [setMarks.of(valid), ...scroll] });
  }
}
