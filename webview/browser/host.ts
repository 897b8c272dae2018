/**
 * Replaces VS Code when the dashboard runs in a plain browser: sends the page's messages to `lanekeeper
 * dashboard`, and delivers the answers as webview messages. Loaded before the page's own script. All texts
 * here stay English.
 */
import { readTypedJson } from "./typedJson.ts";
import "./theme.css";

const STATE = "lanekeeper";

function receive(text: string): void {
  window.dispatchEvent(new MessageEvent("message", { data: readTypedJson(text) }));
}

const events = new EventSource("events");
/** Requests wait until the stream is open; a push that answers an earlier one would be lost. */
const opened = new Promise<void>((resolve) =>
  events.addEventListener("open", () => resolve(), { once: true }),
);
events.addEventListener("message", ({ data }) => receive(String(data)));
// After each reconnect, ask for a snapshot: it contains what was missed.
void opened.then(() =>
  events.addEventListener("open", () => void send({ id: 0, request: "snapshot", params: {} })),
);
events.addEventListener("error", () => {
  const reason = "The command that shows this page does not answer: it was ended, or this machine slept.";
  receive(JSON.stringify({ kind: "push", push: { kind: "detached", reason } }));
});

async function send(message: unknown): Promise<void> {
  await opened;
  if (await handleCopy(message)) return;
  const answer = await fetch("messages", { method: "POST", body: JSON.stringify(message) });
  if (answer.ok) receive(await answer.text());
}

/** Handles `copy` with the browser's clipboard; returns false for other requests. */
async function handleCopy(message: unknown): Promise<boolean> {
  const { id, request, params } = message as { id: number; request: string; params: { text?: unknown } };
  if (request !== "copy") return false;
  await navigator.clipboard.writeText(String(params.text));
  receive(JSON.stringify({ kind: "reply", id }));
  return true;
}

/** Sets the body's class as VS Code does. Pictures read their colours again when it changes. */
function followTheme(): void {
  const isDark = matchMedia("(prefers-color-scheme: dark)");
  const show = (): void => {
    document.body.classList.toggle("vscode-dark", isDark.matches);
    document.body.classList.toggle("vscode-light", !isDark.matches);
  };
  isDark.addEventListener("change", show);
  show();
}

followTheme();
Object.assign(window, {
  acquireVsCodeApi: () => ({
    postMessage: (message: unknown) => void send(message).catch(() => undefined),
    getState: (): unknown => JSON.parse(sessionStorage.getItem(STATE) ?? "null"),
    setState: (state: unknown) => sessionStorage.setItem(STATE, JSON.stringify(state)),
  }),
});
