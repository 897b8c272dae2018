/**
 * Translates the texts of the pages, and of those modules of the extension that do not import `vscode`.
 * `setBundle` must be called before they load, because their constants contain texts.
 */
export {
  joinMessages,
  listed,
  msg,
  setBundle,
  getBundle,
  t,
  textOf,
  type Bundle,
  type Message,
} from "../engine/view/text/formatting.ts";
