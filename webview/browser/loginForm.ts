/**
 * Gets the secret from the user: in the form, or in a link that ends in `#login=CODE`. A script may put the secret
 * there too. All texts here stay English.
 */

/** Takes the secret out of the address, so that no bookmark and no screenshot has it. */
export function secretInLink(): string | undefined {
  const secret = secretIn(location.hash);
  if (secret !== undefined) history.replaceState(null, "", `${location.pathname}${location.search}`);
  return secret;
}

/** Shows the form in place of the page, until the user has entered something. It may be the whole link. */
export function askForSecret(refusal: string): Promise<string> {
  const input = element("secret") as HTMLInputElement;
  showForm(true);
  element("refusal").textContent = refusal;
  input.value = "";
  input.focus();

  return new Promise((resolve) => {
    element("login").onsubmit = (event) => {
      event.preventDefault();
      resolve(secretIn(input.value) ?? input.value.trim());
    };
    window.onhashchange = () => resolve(secretInLink() ?? "");
  });
}

export function showForm(isShown: boolean): void {
  element("login").hidden = !isShown;
  element("app").hidden = isShown;
  // An open dialog would keep the focus from the form.
  if (isShown) for (const dialog of document.querySelectorAll("dialog")) dialog.close();
}

export function element(id: string): HTMLElement {
  const found = document.getElementById(id);
  if (found === null) throw new Error(`The page has no #${id}.`);
  return found;
}

function secretIn(text: string): string | undefined {
  return /#login=([\w-]+)/.exec(text)?.[1];
}
