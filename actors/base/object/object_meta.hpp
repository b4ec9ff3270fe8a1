// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/object/schema_types.hpp"

/// The fields that all objects have: Kubernetes' ObjectMeta.
namespace eventd::actors::schemas {

inline constexpr object_schema owner({
  {"apiVersion", &text, "API group and version of the owner, such as v1.", 5,
   true},
  {"kind", &text, "Kind of the owner.", 1, true},
  {"name", &text, "Name of the owner.", 3, true},
  {"uid", &text, "The metadata.uid of the owner.", 4, true},
  {"controller", &boolean,
   "Whether the owner is the controller that manages this object.", 6},
  {"blockOwnerDeletion", &boolean,
   "If true, a foreground deletion of the owner waits until this object is "
   "gone.",
   7},
});
inline constexpr schema owners{value_type::list, {}, &owner, {}, {}, "uid"};

inline constexpr schema finalizers{
  value_type::list, {}, &text, {}, {}, {}, true};
inline constexpr schema managers{value_type::list, {}, &open_object};
inline constexpr schema long_integer{value_type::integer, {}, nullptr, "int64"};

inline constexpr object_schema object_meta({
  {"name", &text,
   "The name of the object. It is unique among the objects of its kind in its "
   "namespace.",
   1},
  {"generateName", &text,
   "A prefix from which the server generates a name, if name is not set.", 2},
  {"namespace", &text,
   "The namespace of the object. If it is not set, the namespace named default "
   "is used.",
   3},
  {"labels", &text_map, "Keys and values by which selectors find the object.",
   11},
  {"annotations", &text_map,
   "Keys and values with more information. Those that begin with eventd.dev/ "
   "set options of eventd.",
   12},
  {"finalizers", &finalizers,
   "A deleted object stays until this list is empty. Each controller removes "
   "its own entry when it has cleaned up.",
   14},
  {"ownerReferences", &owners,
   "The objects that own this one. It is deleted when all of them are gone.",
   13},
  {"uid", &text,
   "A unique id, which distinguishes this object from earlier and later ones "
   "of the same name.",
   5, false, true},
  {"resourceVersion", &text,
   "Changes whenever the object changes. The server refuses an update that "
   "names an old version.",
   6, false, true},
  {"generation", &long_integer,
   "Increases with each change of the spec, or of an annotation that begins "
   "with eventd.dev/.",
   7, false, true},
  {"creationTimestamp", &time, "When the object was created.", 8, false, true},
  {"deletionTimestamp", &time,
   "When deletion of the object was requested. It stays until its finalizers "
   "are gone.",
   9, false, true},
  {"deletionGracePeriodSeconds", &long_integer, "Stored, but has no effect.",
   10, false, true},
  {"selfLink", &text, "No longer used.", 4, false, true},
  {"managedFields", &managers,
   "Records which client has set which field, for server-side apply.", 17,
   false, true},
});

/// The fields that every object has, in addition to those of its kind.
inline constexpr object_schema every_object({
  {"apiVersion", &text, "API group and version of the kind, such as v1."},
  {"kind", &text, "The kind of the object, such as Channel."},
  {"metadata", &object_meta, "Names, labels and annotations.", 1},
});

} // namespace eventd::actors::schemas
