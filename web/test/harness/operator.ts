// SPDX-License-Identifier: Apache-2.0
// A person at a browser. What they do through this class is counted; `page` is for looking.
import type Axe from 'axe-core';
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Locator, Page } from 'playwright-core';
import { PASSWORD } from './mta.ts';

declare const axe: typeof Axe;

/** A formula, markup and a right-to-left override; and how the page must show them. */
export const HOSTILE = '=1+1 <img src=x onerror=alert(1)> \u202egpj.exe';
export const HOSTILE_SHOWN = '=1+1 <img src=x onerror=alert(1)> ‹U+202E›gpj.exe';

const SMALL = { width: 1024, height: 768 };
const LARGE = { width: 1600, height: 1000 };
/** What is left of SMALL at a zoom of 200 %. */
const ZOOMED = { width: 512, height: 384 };
const SCHEMES = ['dark', 'light'] as const;

type Name = string | RegExp;

/** Runs in the page. */
async function violations(onlyOfColour: boolean): Promise<string[]> {
  const result = await axe.run({
    ...(onlyOfColour
      ? { runOnly: ['color-contrast', 'link-in-text-block'] }
      : { rules: { 'target-size': { enabled: true } } }),
    resultTypes: ['violations'],
    preload: false,
    selectors: false,
  });
  let found = result.violations;
  const bar = document.querySelector<HTMLElement>('.directory-bar');
  if (bar && found.some(({ id }) => id === 'target-size')) {
    // A field that happens to be scrolled under the bar is no neighbour of the bar's buttons.
    bar.style.position = 'static';
    const sizes = await axe.run({ runOnly: ['target-size'], preload: false, selectors: false });
    bar.style.position = '';
    found = [...found.filter(({ id }) => id !== 'target-size'), ...sizes.violations];
  }
  return found.map(({ id, nodes: [node] }) => `${id}: ${node?.html} ${node?.failureSummary}`);
}

/** Runs in the page. A grid may scroll within itself when zoomed (WCAG 1.4.10). */
function tooWide(gridsToo: boolean): string[] {
  return [
    ...document.querySelectorAll(`html, main, dialog${gridsToo ? ', .grid > [role=grid]' : ''}`),
  ]
    .filter((box) => box.scrollWidth > box.clientWidth + 1)
    .map((box) => `${box.ariaLabel ?? box.tagName}: ${box.scrollWidth} px in ${box.clientWidth}`);
}

export class Operator {
  readonly page: Page;
  private acts: string[];

  constructor(page: Page, acts: string[]) {
    this.page = page;
    this.acts = acts;
  }

  /** A text must be the whole name. */
  role = (role: Parameters<Page['getByRole']>[0], name?: Name) =>
    this.page.getByRole(role, { name, exact: true });
  button = (name: Name) => this.role('button', name);
  link = (name: Name) => this.role('link', name);
  field = (label: Name) => this.page.getByLabel(label, { exact: true });
  row = (hasText: Name) => this.role('row').filter({ hasText });

  /** One act. A name means the button, link or menu item; that of the dialog, if one is open. */
  async click(target: Locator | Name): Promise<void> {
    this.acts.push(`click ${String(target)}`);
    if (typeof target !== 'string' && !(target instanceof RegExp)) return target.click();
    const reachable = this.page.locator('dialog[open] *, body:not(:has(dialog[open])) *');
    await this.button(target)
      .or(this.link(target))
      .or(this.role('menuitem', target))
      .and(reachable)
      .click();
  }

  /** One act: "Enter", "Control+k" or a sequence, "g q". */
  async press(keys: string): Promise<void> {
    this.acts.push(`press ${keys}`);
    for (const key of keys.split(' ')) await this.page.keyboard.press(key);
  }

  /** One act: a text into a field, or where the focus is. */
  async type(text: string, field?: Locator): Promise<void> {
    this.acts.push(`type ${text}`);
    await (field ?? this.page.locator('input:focus, textarea:focus')).fill(text);
  }

  /** One act of another kind: choosing an option, dropping a file. */
  async act(what: string, action: () => Promise<unknown>): Promise<void> {
    this.acts.push(what);
    await action();
  }

  /** One act: a click that downloads a file, whose path it returns. */
  async download(target: Name): Promise<string> {
    const [file] = await Promise.all([this.page.waitForEvent('download'), this.click(target)]);
    return file.path();
  }

  /** Two acts: answers the question for the password. */
  async confirmPassword(): Promise<void> {
    const dialog = this.role('dialog', 'Confirm your identity');
    await this.type(PASSWORD, dialog.getByLabel('Password'));
    await this.press('Enter');
    await this.seesNo(dialog);
  }

  private shown(what: Locator | Name): Locator {
    const all =
      typeof what === 'string' || what instanceof RegExp ? this.page.getByText(what) : what;
    return all.filter({ visible: true }).first();
  }

  /** These wait. A text may be part of a longer one. */
  sees = (what: Locator | Name) => this.shown(what).waitFor();
  seesNo = (what: Locator | Name) => this.shown(what).waitFor({ state: 'detached' });
  focusIsOn = (target: Locator) => this.sees(target.and(this.page.locator(':focus')));
  clipboard = () => this.page.evaluate(() => navigator.clipboard.readText());

  /** Loads a URL; no act. */
  async open(path: string): Promise<this> {
    await this.page.goto(path);
    await this.sees(this.page.locator('main > :not(.skeleton)'));
    return this;
  }

  async newTab(path: string): Promise<Operator> {
    return new Operator(await this.page.context().newPage(), this.acts).open(path);
  }

  async resize(size: typeof SMALL): Promise<void> {
    await this.page.setViewportSize(size);
    await this.page.evaluate(async () => {
      for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    });
  }

  /** axe in both colours; no scrolling sideways. With SHOTS=DIRECTORY also pictures of that name. */
  async check(name: string): Promise<void> {
    const { page } = this;
    const before = page.viewportSize() ?? SMALL;
    await this.seesNo(page.locator('.skeleton'));
    if (process.env.SHOTS) await this.shoot(`${process.env.SHOTS}/${name}`);
    if (!(await page.evaluate(() => 'axe' in window))) {
      await page.evaluate(
        readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8'),
      );
    }
    const found: string[] = [];
    for (const colorScheme of SCHEMES) {
      await page.emulateMedia({ colorScheme });
      // A scheme changes nothing but colours, so the other rules are asked once.
      const texts = await page.evaluate(violations, colorScheme !== SCHEMES[0]);
      found.push(...texts.map((text) => `${colorScheme}: ${text}`));
    }
    for (const size of [ZOOMED, SMALL]) {
      await this.resize(size);
      found.push(...(await page.evaluate(tooWide, size === SMALL)));
    }
    if (before.width !== SMALL.width) await this.resize(before);
    assert.ok(!found.length, `${name}:\n${found.join('\n')}`);
  }

  /** PREFIX-1024-light.png and so on: both sizes in both colours. */
  async shoot(prefix: string): Promise<void> {
    for (const size of [LARGE, SMALL]) {
      await this.resize(size);
      for (const colorScheme of SCHEMES) {
        await this.page.emulateMedia({ colorScheme });
        await this.page.screenshot({
          path: `${prefix}-${size.width}-${colorScheme}.png`,
          caret: 'initial',
        });
      }
    }
  }
}
