// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Requests to eventd, with the caller's token.

/** The page is at PREFIX/console, so this is right below a proxy's prefix, too. */
export const root = new URL('.', location.href).href;

/** It is kept for this tab only, and never put into a URL. */
export const token = {
  get: () => sessionStorage.getItem(`token ${root}`) ?? '',
  set: (text: string) => sessionStorage.setItem(`token ${root}`, text),
  onRefused: () => {},
};

export class ApiError extends Error {
  /** `status` is 0 if there was no answer. */
  constructor(readonly status: number, detail: string) {
    super(detail);
  }
}

export type Query = Record<string, string | number | undefined>;

export function withQuery(path: string, query: Query = {}) {
  const pairs = Object.entries(query).filter(([, x]) => x !== undefined && x !== '')
    .map(([name, x]) => `${name}=${encodeURIComponent(x!)}`);
  return pairs.length ? `${path}?${pairs.join('&')}` : path;
}

interface Options {
  method?: string;
  query?: Query;
  headers?: Record<string, string>;
  /** An object is sent as JSON. */
  body?: string | object;
  /** Statuses that are answers for this caller, and not errors. */
  allow?: number[];
  timeoutS?: number;
  /** Replaces the timeout. */
  signal?: AbortSignal;
}

function detailOf(body: string) {
  try {
    const problem = JSON.parse(body);
    return String(problem.detail ?? problem.message ?? body);
  } catch {
    return body.slice(0, 300); // A proxy has answered.
  }
}

export async function request(path: string, options: Options = {}) {
  const { method, query, headers, body, allow, timeoutS = 60 } = options;
  // No escaping keeps a browser from resolving these, which would address something else.
  if (/(^|\/)\.\.?(\/|$)/.test(path))
    throw new ApiError(400, 'A browser cannot request anything named "." or "..".');
  const answer = await fetch(root + withQuery(path, query), {
    method,
    body: typeof body === 'object' ? JSON.stringify(body) : body,
    headers: {
      ...token.get() && { authorization: `Bearer ${token.get()}` },
      ...body !== undefined && { 'content-type': 'application/json' },
      ...headers,
    },
    cache: 'no-store',
    signal: options.signal ?? AbortSignal.timeout(timeoutS * 1000),
  }).catch(() => {
    throw new ApiError(0, `Cannot reach eventd at ${root}`);
  });
  if (answer.ok || allow?.includes(answer.status))
    return answer;
  if (answer.status === 401)
    token.onRefused();
  throw new ApiError(answer.status, detailOf(await answer.text()) || `status ${answer.status}`);
}

export const json = async <T>(path: string, options?: Options): Promise<T> => (
  (await request(path, options)).json());

/** Lets the browser save a file. */
export function download(content: Blob, name: string) {
  const href = URL.createObjectURL(content);
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}

/** Returns the texts of the `Warning` headers. They are UTF-8, but a browser reads each byte as a character. */
export const warningsOf = (answer: Response) => [...answer.headers.get('warning')?.matchAll(/"((?:[^"\\]|\\.)*)"/g) ?? []]
  .map((x) => new TextDecoder().decode(Uint8Array.from(x[1].replace(/\\(.)/g, '$1'), (y) => y.charCodeAt(0))));

/** Limits the traffic of one poll: the longer an answer is, the later the next request is due. */
export class Pace {
  pauseMs = 0;
  private readAt = 0;

  constructor(private bytesPerS: number) {}

  get isDue() {
    return performance.now() >= this.readAt + this.pauseMs;
  }

  async read(path: string, options?: Options) {
    const text = await (await request(path, options)).text();
    // The limit keeps two samples in the five minutes that an object's chart covers.
    [this.readAt, this.pauseMs] = [performance.now(), Math.min(1000 * text.length / this.bytesPerS, 240_000)];
    return text;
  }
}

const { rawJSON } = JSON as { rawJSON?: (text: string) => unknown };

/** Parses JSON for display. Long numbers keep their digits, if the browser can do that. */
export const parseExactly = (text: string) => !rawJSON || !/[\d.]{16}/.test(text)
  ? JSON.parse(text)
  : JSON.parse(text, (_, x, context?: { source: string }) => (
    typeof x === 'number' && context!.source.length > 15 ? rawJSON(context!.source) : x));
