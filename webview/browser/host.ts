/**
 * Replaces VS Code when the dashboard runs in a plain browser: logs in, loads the page's own script, and passes messages
 * between that and `lanekeeper dashboard`. All texts here stay English.
 */
import type { FromExtension, PostedPush, RequestMessage } from "../protocol.ts";
import type { PageState } from "../vscodeApi.ts";
import { codeFile, type Welcome } from "./contract.ts";
import { clusterLink, isStep, linkedCluster, placeIn, withPlace } from "./links.ts";
import { askForSecret, element, secretInLink, showForm } from "./loginForm.ts";
import { logIn, post, randomText, LoginRefusal, ProxySignIn, storedSecret } from "./session.ts";
import "./theme.css";

const UPDATE_MS = 1_000;
/** A reload may end on the proxy's error page for good, so a refusal has to last this long. */
const SIGN_IN_MS = 20_000;
const GONE = "Lanekeeper doesn't answer.";
const SIGN_IN = "The proxy wants a new sign-in. This page reloads shortly.";

const VERSION = element("app").dataset["version"] ?? "";

let page = randomText();
let cluster: string | undefined;
/** Ends the pause between two updates. */
let wake = (): void => undefined;
let noteListening = (): void => undefined;
const listening = new Promise<void>((resolve) => (noteListening = resolve));

function receive(data: FromExtension): void {
  window.dispatchEvent(new MessageEvent("message", { data }));
}

function pause(): Promise<void> {
  return new Promise((resolve) => {
    wake = resolve;
    setTimeout(resolve, UPDATE_MS);
  });
}

async function run(): Promise<never> {
  const styles = load(() =>
    newElement("link", { rel: "stylesheet", href: codeFile(VERSION, "dashboard.css") }),
  );
  const { clusters } = await enter();
  cluster = clusters.find((name) => name === linkedCluster());
  if (cluster !== undefined) element("app").dataset["cluster"] = cluster;

  await styles;
  const src = codeFile(VERSION, cluster === undefined ? "wall.js" : "dashboard.js");
  await load(() => newElement("script", { src }));
  await listening;
  element("retrying").hidden = true;
  for (;;) {
    await followUpdates();
    receive({ kind: "push", push: { kind: "offline" } });
    await enter();
    await pause();
  }
}

/** Tries until it has logged in. An old link ends no login that still holds. */
async function enter(): Promise<Welcome> {
  const inLink = secretInLink();
  const secrets = [inLink, storedSecret()].filter((secret) => secret !== undefined);
  let refusal = "";
  let usualRefusal =
    inLink === undefined ? "This login has ended." : "This link no longer works. Each link works once.";
  let wasSignedOut = false;
  for (;;) {
    if (secrets.length === 0) {
      secrets.push(await askForSecret(refusal));
      usualRefusal = "This isn't the current secret.";
    }
    try {
      const welcome = await logIn(secrets[0] ?? "");
      if (welcome.version !== VERSION) location.reload();
      // The link that the command prints leads straight to its only cluster.
      const [only, another] = welcome.clusters;
      if (inLink !== undefined && only !== undefined && another === undefined && location.search === "")
        history.replaceState(null, "", clusterLink(only));
      showForm(false);
      element("app").dataset["account"] = welcome.account ?? "";
      return welcome;
    } catch (error) {
      if (error instanceof LoginRefusal) {
        secrets.shift();
        refusal = error.message || usualRefusal;
      } else if (error instanceof ProxySignIn) {
        if (wasSignedOut) location.reload();
        showSignedOut();
        await new Promise((resolve) => setTimeout(resolve, SIGN_IN_MS));
      } else {
        if (wasSignedOut) receive({ kind: "push", push: { kind: "offline" } });
        if (element("login").hidden) showRetrying();
        else element("refusal").textContent = GONE;
        await pause();
      }
      wasSignedOut = error instanceof ProxySignIn;
    }
  }
}

function showSignedOut(): void {
  receive({ kind: "push", push: { kind: "offline", isSignedOut: true } });
  element("refusal").textContent = SIGN_IN;
  // Before the first login, only the form can show a text.
  if (!element("app").hasChildNodes()) showForm(true);
}

/** Once the page runs, it says that itself. */
function showRetrying(): void {
  element("retrying").hidden = element("app").hasChildNodes();
}

function newElement(tag: "link" | "script", properties: object): HTMLElement {
  return Object.assign(document.createElement(tag), properties);
}

/** Tries until the file has loaded. */
async function load(newLoader: () => HTMLElement): Promise<void> {
  for (;;) {
    const loader = document.head.appendChild(newLoader());
    const { type } = await new Promise<Event>((resolve) => {
      loader.addEventListener("load", resolve);
      loader.addEventListener("error", resolve);
    });
    if (type === "load") return;

    loader.remove();
    showRetrying();
    await pause();
    // After an upgrade, the file is gone for good.
    const secret = storedSecret();
    const welcome = secret === undefined ? undefined : await logIn(secret).catch(() => undefined);
    if (welcome !== undefined && welcome.version !== VERSION) location.reload();
  }
}

/** Returns when a request has failed. Its answer may be lost, so the page begins anew under another name. */
async function followUpdates(): Promise<void> {
  page = randomText();
  for (;;) {
    const asked = page;
    const pushes = (await post("updates", { page, cluster }).catch(() => undefined)) as
      | PostedPush[]
      | undefined;
    if (pushes === undefined) return;
    if (asked !== page) continue;

    for (const push of pushes) receive({ kind: "push", push });
    await pause();
  }
}

async function send(message: RequestMessage): Promise<FromExtension> {
  const { id, request, params } = message;
  if (request === "snapshot") {
    page = randomText();
    noteListening();
  } else if (request === "copy") await copy((params as { text: string }).text);
  else
    return (await post("messages", { page, cluster, message }).catch(() =>
      Promise.reject(new Error(GONE)),
    )) as FromExtension;
  return { kind: "reply", id, result: undefined };
}

/** A page without TLS has no `navigator.clipboard`, unless it is on this machine. */
async function copy(text: string): Promise<void> {
  if (isSecureContext) return navigator.clipboard.writeText(text);

  const fill = (event: ClipboardEvent): void => {
    event.preventDefault();
    event.clipboardData?.setData("text/plain", text);
  };
  document.addEventListener("copy", fill, { once: true });
  // oxlint-disable-next-line typescript/no-deprecated -- Nothing has replaced it for such a page.
  document.execCommand("copy");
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

const STATE_KEY = `lanekeeper ${location.pathname} ${linkedCluster()}`;

function getState(): PageState {
  const stored = JSON.parse(sessionStorage.getItem(STATE_KEY) ?? "{}") as PageState;
  return { ...stored, ...placeIn(location.search) };
}

function setState(state: PageState): void {
  sessionStorage.setItem(STATE_KEY, JSON.stringify(state));
  const query = withPlace(location.search, state);
  if (query === location.search) return;
  history[isStep(location.search, query) ? "pushState" : "replaceState"](
    null,
    "",
    query || location.pathname,
  );
}

followTheme();
document.addEventListener("visibilitychange", () => wake());
Object.assign(window, {
  acquireVsCodeApi: () => ({
    postMessage: (message: RequestMessage) =>
      void send(message).then(receive, (error: unknown) =>
        receive({ kind: "error", id: message.id, message: (error as Error).message }),
      ),
    getState,
    setState,
  }),
});
void run();
