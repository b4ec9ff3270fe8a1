// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A Deployment with one Pod.

import { has, until } from './inbox.mjs';
import { Scene } from './scene.mjs';

export class PodScene extends Scene {
  get path() {
    return `/apis/apps/v1/namespaces/${this.namespace}/deployments`;
  }

  /** Creates the Deployment `d`, and returns its warnings. */
  async deploy(container, pod) {
    const labels = { app: 'shop' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'c', ...container }], ...pod } };
    return has(await this.http('POST', this.path, {
      apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'd' },
      spec: { selector: { matchLabels: labels }, template },
    }), { status: 201 }).headers.warning ?? '';
  }

  /** Waits until its Pod fits. `status` is the whole status as a text. */
  pod(pattern) {
    return until(async () => {
      const [pod] = (await this.get(this.pathOf('Pod'))).items;
      const name = pod?.metadata.name ?? 'none';
      const log = String((await this.http('GET', `${this.pathOf('Pod', name)}/log`)).bytes);
      return { ...pod?.status.containerStatuses[0], name, log, status: JSON.stringify(pod?.status ?? {}) };
    }, pattern);
  }
}
