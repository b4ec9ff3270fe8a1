// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A step is some shell commands and the output that they must print. Steps come
// from a text file or a page of the documentation. The comparison ignores blank
// lines, repeated spaces and ages. `...` stands for any text, and on a line of its
// own for any lines.

const rule = '----';

/**
 * Reads the steps of a text file, which has the form of tests/scenario: comments
 * and commands, the rule, what they print, and a blank line.
 */
export function stepsOf(text) {
  return text.split(/\n{2,}/).filter((block) => block.trim()).map((block) => {
    const [commands, output = ''] = block.split(`\n${rule}`);
    return { command: commands.replace(/^(#.*\n)+/, '').trim(), output };
  });
}

/**
 * Reads the steps of a page: each block of shell, and the block without a
 * language that follows it, if there is one.
 */
export function stepsOfPage(markdown) {
  const steps = [];
  const blocks = markdown.matchAll(/^```(.*)\n([^]*?)^```$/gm);
  for (const [, language, text] of blocks) {
    if (language === 'sh')
      steps.push({ command: text.trim(), output: '...' });
    else if (language === '' && steps.length > 0)
      steps.at(-1).output = text;
  }
  return steps;
}

function linesOf(text) {
  return text.split('\n')
    .map((line) => line.trim().replace(/\s+/g, ' ')
      .replace(/(?<![\w.-])(\d+[dhms])+(?![\w.-])/g, 'AGE'))
    .filter((line) => line !== '');
}

function patternOf(line) {
  const parts = line.split('...')
    .map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`);
}

/** Returns a sentence that names the first wrong line, or nothing if all are right. */
export function difference(output, expected) {
  const lines = linesOf(output);
  let at = 0;
  let skips = false;
  for (const wanted of linesOf(expected)) {
    if (wanted === '...') {
      skips = true;
      continue;
    }
    const pattern = patternOf(wanted);
    while (skips && at < lines.length && !pattern.test(lines[at]))
      at += 1;
    if (at === lines.length || !pattern.test(lines[at]))
      return `line ${at + 1} should be "${wanted}"`;
    at += 1;
    skips = false;
  }
  return skips || at === lines.length
    ? undefined : `line ${at + 1} should not be there`;
}
