/**
 * The input fields of settings.
 *
 * @import { Boot } from "../../app.js"
 *
 * @typedef {Boot["settings"][number]} Setting
 */
import { html, live, nothing } from "lit";
import { unlessTyped } from "../../lib/templates.js";
import { isLevel, isTime, valueText } from "../../model/setting_names.js";

/** This group of settings has its own controls. */
export const QUORUM_GROUP = "quorums";

/**
 * An input field for a setting. It has a type and a range, so that the browser explains invalid input.
 * @param {Setting} setting
 * @param {any} value
 * @param {{ id?: string, label?: string, description?: string, onChange: (value: any, field: HTMLInputElement) =>
 *   void }} options
 *   `description`: the ID of the element that describes the field
 */
export function settingField(setting, value, { id = "", label = "", description = "", onChange }) {
  const { name, choices, min = 0, max = 0 } = setting;
  const text = (/** @type {number} */ number) => valueText(setting, number);
  const change = (/** @type {{ target: HTMLInputElement }} */ { target }) =>
    onChange(readField(setting, target), target);
  if (choices) {
    return html`<select id=${id || nothing} aria-label=${label || nothing} aria-describedby=${description || nothing}
      translate=${isLevel(name) ? "no" : nothing} @change=${change}>
      ${choices.map(
        (choice) => html`<option value=${choice}
        .selected=${live(choice === value)}>${valueText(setting, choice)}</option>`,
      )}
    </select>`;
  }
  if (setting.switch)
    return html`<input type="checkbox" id=${id || nothing} aria-label=${label || nothing}
      aria-describedby=${description || nothing} .checked=${live(value)} @change=${change}>`;
  return html`<input type="number" required min=${text(min)} max=${text(max)} step=${isTime(name) ? "any" : "1"}
    id=${id || nothing}
    aria-label=${label || nothing} aria-describedby=${description || nothing} ${unlessTyped(text(value))}
    @change=${change}>`;
}

/**
 * Return a field's value as the engine takes it: times are in microseconds.
 *  @param {Setting} setting  @param {HTMLInputElement} field
 */
function readField(setting, field) {
  if (setting.choices) return field.value;
  if (setting.switch) return field.checked;
  const number = Number(field.value);
  return isTime(setting.name) ? Math.round(number * 1000) : number;
}
