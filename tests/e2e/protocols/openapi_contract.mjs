// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Builds requests from an OpenAPI document, and checks each answer against it.

import assert from 'node:assert/strict';

import Ajv from 'ajv';
import addFormats from 'ajv-formats';

const methods = ['get', 'put', 'post', 'delete', 'options', 'patch', 'head'];

/** The statuses that the `default` answer of each operation describes. */
const commonErrors = [401, 403, 429, 500, 503];

const isJson = (type) => /[/+]json$/.test(type);
const mapValues = (object, change) => Object.fromEntries(
  Object.entries(object).map(([name, value]) => [name, change(value)]));

export class Contract {
  #ajv = addFormats(new Ajv({ allErrors: true, keywords: ['example'], code: { optimize: false } }));
  #validators = new Map();
  #operations = new Map();
  #succeeded = new Set();

  constructor(document) {
    this.document = document;
    for (const [name, schema] of Object.entries(document.components.schemas))
      this.#ajv.addSchema(this.#closed(schema), name);
    for (const [path, item] of Object.entries(document.paths)) {
      for (const method of methods.filter((name) => item[name])) {
        const parameters = [...item.parameters ?? [], ...item[method].parameters ?? []]
          .map((parameter) => this.#resolve(parameter));
        this.#operations.set(item[method].operationId,
          { ...item[method], path, method: method.toUpperCase(), parameters });
      }
    }
  }

  /** Returns the ids of the operations that have had no successful answer. */
  unexercised() {
    return [...this.#operations.keys()].filter((id) => !this.#succeeded.has(id));
  }

  /**
   * Returns the request of an operation. `values` has its parameters by name, and may have
   * a `body`, its media `type`, further `headers`, and a `token` for the query. The document
   * must know each parameter.
   */
  request(id, { body, type, headers, token = {}, ...values }, defaults) {
    const operation = this.#operations.get(id) ?? assert.fail(`there is no operation ${id}`);
    const find = (name) => operation.parameters.find((parameter) => parameter.name === name)
      ?? assert.fail(`${id} has no parameter ${name}`);
    const sentIn = (place) => Object.entries(values).filter(([name]) => find(name).in === place);
    const path = operation.path.replace(/{(\w+)}/g, (_, name) => values[name] ?? defaults[name]);
    const query = [...sentIn('query'), ...Object.entries(token)]
      .map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    const content = this.#resolve(operation.requestBody)?.content ?? {};
    type ??= Object.keys(content)[0] ?? 'application/json';
    return {
      id, body, type, values,
      method: operation.method,
      target: query.length > 0 ? `${path}?${query.join('&')}` : path,
      headers: { 'content-type': type, ...Object.fromEntries(sentIn('header')), ...headers },
    };
  }

  /** Asserts that the document describes an answer, and also its request if that has succeeded. */
  check(request, { status, headers, bytes }) {
    const operation = this.#operations.get(request.id);
    const what = `the ${status} of ${request.id}`;
    const { responses } = operation;
    const response = this.#resolve(responses[status] ?? responses[`${String(status)[0]}XX`]
      ?? (commonErrors.includes(status) ? responses.default : undefined));
    assert.ok(response, `${what} is not documented: ${bytes}`);
    this.#checkHeaders(response, headers, what);
    if ((headers['content-type'] && operation.method !== 'HEAD') || bytes?.length > 0)
      this.#checkBody(response, headers['content-type']?.split(';')[0], bytes, what);
    if (status >= 300)
      return;
    this.#succeeded.add(request.id);
    for (const { name, schema } of operation.parameters.filter(({ name }) => name in request.values))
      this.#validate(schema, request.values[name], `the parameter ${name} of ${request.id}`);
    if (typeof request.body === 'object') {
      this.#checkBody(this.#resolve(operation.requestBody), request.type,
        JSON.stringify(request.body), `the request of ${request.id}`);
    }
  }

  #checkHeaders(response, headers, what) {
    const documented = new Map(Object.entries(response.headers ?? {})
      .map(([name, header]) => [name.toLowerCase(), this.#resolve(header)]));
    for (const name of Object.keys(headers))
      assert.ok(documented.has(name) || !name.startsWith('eventd-'), `${what} has the header ${name}`);
    for (const [name, { required, schema }] of documented) {
      const value = headers[name];
      if (required || value !== undefined)
        this.#validate(schema, schema.type === 'integer' ? Number(value) : value, `${name} in ${what}`);
    }
  }

  #checkBody({ content = {} }, type, bytes, what) {
    assert.ok(content[type] ?? content['*/*'], `${what} has the type ${type}`);
    if (content[type] && isJson(type))
      this.#validate(content[type].schema, JSON.parse(bytes), what);
  }

  #validate(schema, value, what) {
    const key = JSON.stringify(schema);
    if (!this.#validators.has(key))
      this.#validators.set(key, this.#ajv.compile(this.#closed(schema)));
    const validate = this.#validators.get(key);
    if (!validate(value))
      assert.fail(`${what} breaks its schema: ${JSON.stringify(validate.errors)}\n${JSON.stringify(value)}`);
  }

  #resolve(part) {
    return part?.$ref?.split('/').slice(1).reduce((parent, name) => parent[name], this.document) ?? part;
  }

  /**
   * Returns a schema that refuses undocumented members. The document itself allows them, so
   * that a generated client works with a newer server.
   */
  #closed(schema) {
    if (schema.$ref)
      return { $ref: schema.$ref.split('/').at(-1) };
    if (schema.allOf) {
      const parts = schema.allOf.map((part) => this.#closed(this.#resolve(part)));
      return {
        ...parts[0],
        required: parts.flatMap((part) => part.required ?? []),
        properties: Object.assign({}, ...parts.map((part) => part.properties)),
      };
    }
    if (schema.type === 'array')
      return { ...schema, items: this.#closed(schema.items) };
    if (schema.type !== 'object')
      return schema;
    const properties = mapValues(schema.properties ?? {}, (member) => this.#closed(member));
    return { additionalProperties: false, ...schema, properties };
  }
}
