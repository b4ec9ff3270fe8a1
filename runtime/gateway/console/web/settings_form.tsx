// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Shows the settings of an object as the fields of a form.

import type { Manifest } from './model';
import { type Setting, secretSetting } from './settings';
import { Field, type Values } from './ui';

interface Props { object: Manifest; typed: Values; isNew: boolean; may: boolean; onType: (label: string, text: string) => void }

function Control({ setting, object, typed, isNew, may, onType }: Props & { setting: Setting }) {
  const { label, isRequired } = setting;
  const value = typed[label] ?? setting.read(object);
  const choices = setting.choices?.(object);
  const isSecret = setting === secretSetting;
  const shared = {
    value, disabled: !may,
    required: isSecret && isNew || (typeof isRequired === 'function' ? isRequired(object) : isRequired),
    onInput: (event: Event) => onType(label, (event.currentTarget as HTMLInputElement).value),
  };
  return (
    <Field label={label} hint={setting.hint}>
      {choices
        ? <select {...shared}>
          {choices.map(([own, text]) => <option key={own} value={own}>{text}</option>)}
          {!choices.some(([own]) => own === value) && <option value={value}>{value}</option>}
        </select>
        : <input autocomplete={isSecret ? 'new-password' : 'off'} autocapitalize="off" spellcheck={false}
          placeholder={isSecret && !shared.required ? 'unchanged' : undefined} {...setting.input as object} {...shared} />}
    </Field>);
}

export const SettingFields = ({ settings, ...props }: Props & { settings: Setting[] }) => <>
  {settings.filter((x) => x.applies?.(props.object) !== false).map((x) => <Control key={x.label} setting={x} {...props} />)}
</>;
