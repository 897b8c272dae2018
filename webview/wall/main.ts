/**
 * Mounts a browser's first page. It is a bundle of its own, so that it starts without the clusters' pages, the judge, the
 * charts and the toolkit. So nothing that it shows may import `state/dashboard.svelte.ts`.
 */
import { mount } from "svelte";
import { PageChannel } from "../channel.ts";
import { service } from "../state/service.svelte.ts";
import { postMessage } from "../vscodeApi.ts";
import Wall from "./Wall.svelte";

// A browser's updates have no checksum, so none is reported as damaged.
const channel = new PageChannel(
  postMessage,
  (push) => service.handle(push),
  () => undefined,
);
window.addEventListener("message", (event) => channel.receive(event, window.origin));
setInterval(() => service.tick(Date.now()), 1_000);
void channel.ask("snapshot", {});

const target = document.getElementById("app");
if (target !== null) mount(Wall, { target });
