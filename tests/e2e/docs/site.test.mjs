// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Builds the site with tools/docs, and uses it in Chromium.

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'node:test';

import express from 'express';

import { listen, startBrowser } from '../console/tab.mjs';
import { root, run } from '../support/client_tools.mjs';
import { patienceMs } from '../support/fixture.mjs';
import { has } from '../support/inbox.mjs';

const read = (file) => readFileSync(join(root, file), 'utf8');

function temporary(t) {
  const directory = mkdtempSync(join(tmpdir(), 'eventd-site-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Serves the site below a path, as GitHub Pages does. `wrongs` collects errors and requests to other hosts. */
async function openSite(t) {
  const site = temporary(t);
  await run(join(root, 'tools/docs'), ['--base', '/manual', '--output', site]);
  const url = `${await listen(t, express().use('/manual', express.static(site)))}/manual/`;
  const browser = await startBrowser();
  t.after(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
  page.setDefaultTimeout(patienceMs);
  const wrongs = [];
  page.on('pageerror', (error) => wrongs.push(error.message));
  page.on('console', (message) => message.type() === 'error' && wrongs.push(message.text()));
  await page.route((address) => !address.href.startsWith(url), (route) => {
    wrongs.push(route.request().url());
    return route.abort();
  });
  return { url, page, wrongs };
}

/** Returns the first three hits, in the form of questions.txt. */
async function search(page, question) {
  const box = page.locator('#localsearch-input');
  const hits = page.locator('#localsearch-list a.result');
  await box.fill('');
  await hits.first().waitFor({ state: 'detached' });
  await box.fill(question);
  await hits.first().waitFor();
  const links = await hits.evaluateAll((all) => all.map((hit) => hit.getAttribute('href')));
  return links.slice(0, 3).map((link) => link.replace('/manual/docs/', '').replace('.html', ''));
}

test('the site', async (t) => {
  const { url, page, wrongs } = await openSite(t);

  await t.test('has every page of the manual in its navigation', async () => {
    await page.goto(url);
    const links = await page.locator('#VPSidebarNav a').evaluateAll((all) => all.map((link) => link.href));
    const pages = ['tutorial', 'how-to', 'explanation', 'reference', 'internals'].flatMap((part) =>
      readdirSync(join(root, 'docs', part)).filter((file) => file.endsWith('.md')).map((file) => `${part}/${file}`));
    assert.deepEqual(pages.filter((file) => !links.includes(`${url}docs/${file.replace(/md$/, 'html')}`)), []);
    await page.locator('#VPSidebarNav').getByText('Concepts').click();
    await page.getByAltText('Publishers and sources').evaluate((image) => image.decode());
  });

  await t.test('answers 18 of 20 questions among its first three hits', async () => {
    await page.getByRole('button', { name: 'Search' }).click();
    const questions = read('tests/e2e/docs/questions.txt').match(/^[^#\n].*/gm).map((line) => line.split(' | '));
    const missed = [];
    for (const [question, answers] of questions) {
      const hits = await search(page, question);
      if (!hits.some((hit) => answers.split(' ').some((answer) => hit === answer || hit.startsWith(`${answer}#`))))
        missed.push(`${question}: ${hits.join(' ')}`);
    }
    missed.forEach((line) => t.diagnostic(`not found: ${line}`));
    assert.ok(questions.length >= 20 && missed.length <= questions.length / 10, missed.join('\n'));
  });

  await t.test('shows an example as text', async () => {
    await page.goto(`${url}docs/tutorial/job-queue.html`);
    await page.getByRole('link', { name: 'worker.mjs' }).click();
    await page.waitForURL(/\.txt$/);
    assert.equal(await page.locator('pre').textContent(), read('docs/examples/job_queue/worker.mjs'));
  });

  await t.test('shows every operation of the OpenAPI document', async () => {
    await page.goto(url);
    await page.locator('header').getByRole('link', { name: 'OpenAPI' }).click();
    await page.locator('.opblock-summary').first().click();
    await page.locator('.responses-table').waitFor();
    assert.equal(await page.locator('.opblock').count(), read('docs/reference/openapi.yaml').match(/operationId:/g).length);
  });

  await t.test('has loaded nothing from other hosts, and had no error', () => assert.deepEqual(wrongs, []));
});

test('the build fails on broken links, and names each', async (t) => {
  const tree = temporary(t);
  await run(join(root, 'tools/install/npm'), [], { cwd: join(root, 'tools/site') });
  for (const file of ['docs', 'install', 'site/src', 'site/package.json', 'site/package-lock.json'])
    cpSync(join(root, 'tools', file), join(tree, 'tools', file), { recursive: true });
  symlinkSync(join(root, 'tools/site/node_modules'), join(tree, 'tools/site/node_modules'));
  for (const [file, text] of Object.entries({
    'README.md': '# Home\n[good](docs/a.md#1-its-x_y--z) [page](docs/b.md) [anchor](docs/a.md#gone) [file](docs/c.yaml)\n![far](https://example.com/a.png)',
    'CHANGELOG.md': '# Changes',
    'docs/README.md': '# Index\n## Pages\n- [A](a.md)',
    'docs/a.md': '# A\n## 1. It\'s `x_y` & z\n`{{ not.vue }}` {{ nor.this }}',
    'docs/reference/openapi.yaml': '',
  })) {
    mkdirSync(dirname(join(tree, file)), { recursive: true });
    writeFileSync(join(tree, file), text);
  }
  const failure = await run(join(tree, 'tools/docs'), []).catch((error) => error);
  has(failure, { code: 1 });
  assert.deepEqual(failure.stderr.match(/^docs: .*/gm), [
    'docs: index.html: ./docs/b.html does not exist',
    'docs: index.html: ./docs/a.html#gone has no such heading',
    'docs: index.html: docs/c.yaml does not exist',
    'docs: index.html: https://example.com/a.png would be loaded from another host',
  ]);
});

test('the build does not empty a directory that holds other files', async (t) => {
  const output = temporary(t);
  writeFileSync(join(output, 'notes'), '');
  await assert.rejects(run(join(root, 'tools/docs'), ['--output', output]), /holds no earlier site/);
  assert.deepEqual(readdirSync(output), ['notes']);
});
