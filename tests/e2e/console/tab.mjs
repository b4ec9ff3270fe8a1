// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Chromium, and a tab of it with the console.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

import axe from 'axe-core';
import { chromium } from 'playwright-core';

import { patienceMs, patientServer } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';

/** Where it is about noon, and not UTC. So no test runs across midnight. */
const timezoneId = `Etc/GMT${new Intl.NumberFormat('en', { signDisplay: 'always' }).format(new Date().getUTCHours() - 12 || 1)}`;

export const startBrowser = () => chromium.launch({
  executablePath: process.env.CHROMIUM
    ?? process.env.PATH.split(delimiter).map((x) => join(x, 'chromium-headless-shell')).find(existsSync),
  args: ['--disable-gpu', '--disable-quic'],
});

export const markup = '<img src=x onerror=alert(1)><script>alert(2)</script>"\'&amp;';

/** Starts an HTTP server, and returns its URL. */
export async function listen(t, handler) {
  const server = patientServer(handler).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  t.after(() => server.closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

/** Returns what axe-core finds serious or critical. The second theme has only other colours. */
export async function findings(page) {
  if (await page.evaluate('!globalThis.axe'))
    await page.evaluate(axe.source);
  return page.evaluate(async () => {
    const { axe, document } = globalThis;
    const found = [];
    for (const [theme, runOnly] of [['light'], ['dark', ['color-contrast', 'link-in-text-block']]]) {
      document.documentElement.dataset.theme = theme;
      const { violations } = await axe.run({ runOnly, resultTypes: ['violations'], preload: false });
      found.push(...violations.filter((x) => /serious|critical/.test(x.impact))
        .flatMap((x) => x.nodes.map((y) => `${theme}: ${x.id}: ${y.html}: ${y.failureSummary}`)));
    }
    return found;
  });
}

/** One tab. It notes all that must never happen, and `close` checks that. */
export class Tab {
  wrongs = [];
  /** Answers that the console has to provoke to learn something. */
  refusals = [/^401 .*\/selfsubjectreviews$/, /^404 .*\/v1\/cluster$/];

  static async open(browser, root, path = 'console') {
    const page = await browser.newPage({ ignoreHTTPSErrors: true, viewport: { width: 1400, height: 900 }, timezoneId });
    const tab = Object.assign(new Tab(), { page, root });
    const note = (x) => tab.wrongs.push(x);
    page.setDefaultTimeout(patienceMs);
    page.on('pageerror', note).on('dialog', (x) => note(x.message()));
    // Violations of the policy arrive here, too.
    page.on('console', (x) => x.text().startsWith('Failed to load resource') || note(x.text()));
    page.on('request', (x) => x.url().startsWith(`${root}/`) && !/token|eyJ/.test(x.url()) || note(x.url()));
    page.on('response', (x) => {
      const line = `${x.status()} ${x.url()}`;
      if (x.status() >= 400 && !tab.refusals.some((y) => y.test(line)))
        note(line);
    });
    await page.goto(`${root}/${path}`);
    return tab;
  }

  async signIn(token) {
    await this.fill('Token', token);
    await this.page.keyboard.press('Enter');
  }

  go(view) {
    return this.page.goto(`${this.root}/console#/${view}`);
  }

  control(name) {
    const scope = this.page.locator('dialog:not(:has(~ dialog)), main:not(:has(dialog))');
    const options = { name, exact: true };
    return scope.getByRole('button', options).or(scope.getByRole('link', options)).first();
  }

  async click(...names) {
    for (const name of names)
      await this.control(name).click();
  }

  /** `label` is the first words of the field's label. */
  fill(label, value) {
    return this.page.getByLabel(new RegExp(`^${label}(?![a-z])`)).fill(value);
  }

  /** Waits until the page has each text, and checks that none of it became an element. */
  async shows(...texts) {
    for (const hasText of texts) {
      await this.page.locator('main', { hasText }).waitFor().catch(async (cause) => {
        const shown = await this.page.locator('main').allTextContents();
        throw new Error(`the page lacks ${hasText}. It shows: ${shown.join().slice(0, 1000)}`, { cause });
      });
    }
    has(await this.page.locator('body script, img[src=x]').count(), 0);
  }

  /** Waits until a column of the table has these texts. */
  column(n, pattern) {
    return until(() => this.page.locator(`tbody td:nth-child(${n})`).allTextContents(), pattern);
  }

  async close() {
    await this.page.close();
    assert.deepEqual(this.wrongs, []);
  }
}
