export { isAboutHealth } from "./findingKinds.ts";
