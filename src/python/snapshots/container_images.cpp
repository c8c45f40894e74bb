// Follows the changes of a long list, dict or set, for `conclave/_components/_logs.py`. Python does not report which
// entries have changed, so an exact answer has to look at each. An image is a copy of the memory in which the container
// keeps its entries, and comparing memory is the cheapest way to look.
//
// An image owns no references. Its user keeps the parts alive, so that equal addresses mean identical objects.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "python/cpython/native.hpp"
#include "python/snapshots/container_parts.hpp"

namespace conclave::python {

namespace {

/// The layouts below were checked against the versions from 3.10 up to this one.
constexpr int kNewestTableMinor = 14;
/// Memory is compared in blocks of this many slots, and only those that differ are read slot by slot.
constexpr std::size_t kBlockSlots = 64, kBlocksPerRun = 16;

struct DictLayout {
  PyObject base;
  PySize used;
  std::uint64_t tag;
  const std::byte* keys;
  const void* split_values;  ///< null unless it shares its keys with other dicts
};

/// Both are followed by the indices, and those by the entries in the order of their insertion.
struct DictKeysLayout {
  PySize references;
  std::uint8_t log2_size, log2_index_bytes, kind;
  std::uint32_t version;
  PySize usable, entries;
};
struct DictKeysLayout310 {
  PySize references, size;
  const void* lookup;
  PySize usable, entries;
};

struct SetLayout {
  PyObject base;
  PySize fill, used, mask;
  const Py* table;
};

/// Describes one slot, which consists of words.
struct SlotShape {
  enum class Kind : std::uint8_t { list, dict, set } kind = Kind::list;
  std::size_t words = 1;

  /// Null for a free slot. A dict's hash precedes its key. A set's follows it, and is -1 after a removal.
  Py key(const Py* slot) const {
    if (kind == Kind::dict) return slot[words - 2];
    return words == 2 && reinterpret_cast<std::intptr_t>(slot[1]) == -1 ? nullptr : slot[0];
  }
  Py value(const Py* slot) const { return slot[words - 1]; }
  bool operator==(const SlotShape&) const = default;
};

struct Slots {
  SlotShape shape;
  std::span<const Py> words;
};

/// Requires a dict that has its own keys.
Slots dict_slots(const DictLayout& dict) {
  const auto slots = [](const std::byte* entries, PySize count, std::size_t words) {
    return Slots{{SlotShape::Kind::dict, words},
                 {reinterpret_cast<const Py*>(entries), static_cast<std::size_t>(count) * words}};
  };
  if (api.minor_version == 10) {
    const auto* keys = reinterpret_cast<const DictKeysLayout310*>(dict.keys);
    const PySize width = keys->size <= 0xff ? 1 : keys->size <= 0xffff ? 2 : keys->size <= 0xffffffff ? 4 : 8;
    return slots(dict.keys + sizeof(*keys) + keys->size * width, keys->entries, 3);
  }
  const auto* keys = reinterpret_cast<const DictKeysLayout*>(dict.keys);
  // Every kind but 0 has only strings as keys, and stores no hashes.
  return slots(dict.keys + sizeof(*keys) + (std::size_t{1} << keys->log2_index_bytes), keys->entries,
               keys->kind == 0 ? 3 : 2);
}

/// Where the layout is not known, the slots are the container's parts, which `parts` then holds.
Slots slots_of(Py container, std::optional<ContainerParts>& parts) {
  const bool is_known = api.layouts_are_known && api.minor_version <= kNewestTableMinor;
  if (container->type == api.PyList_Type) return {{}, parts.emplace(container).all()};
  if (is_instance(container, api.PyDict_Type)) {
    const auto* dict = reinterpret_cast<const DictLayout*>(container);
    if (is_known && !dict->split_values) return dict_slots(*dict);
    return {{SlotShape::Kind::dict, 2}, parts.emplace(container).all()};
  }
  if (container->type != api.PySet_Type) throw WrongType("expected a list, a dict or a set");
  if (!is_known) return {{SlotShape::Kind::set, 1}, parts.emplace(container).all()};
  const auto* set = reinterpret_cast<const SetLayout*>(container);
  return {{SlotShape::Kind::set, 2}, {set->table, 2 * static_cast<std::size_t>(set->mask + 1)}};
}

struct ImageChanges {
  std::vector<Py> added;     ///< the new parts: elements, or keys and values in turn
  std::vector<Py> replaced;  ///< the earlier values of the first of those keys
  bool continues = true;     ///< extending or updating the earlier content with `added` gives the present one
};

class ContainerImage {
 public:
  /// Brings the image up to date.
  ImageChanges follow(const Slots& now) {
    ImageChanges changes;
    const bool is_rehashed = now.shape.kind == SlotShape::Kind::set && now.words.size() != words_.size();
    if (now.shape != shape_ || is_rehashed) words_.clear();
    changes.continues = !words_.empty() && now.words.size() >= words_.size();
    shape_ = now.shape;
    words_.resize(std::min(words_.size(), now.words.size()));
    compare(now.words.data(), changes);
    for (std::size_t at = words_.size(); at < now.words.size(); at += shape_.words) add(&now.words[at], changes);
    const std::span<const Py> further = now.words.subspan(words_.size());
    words_.insert(words_.end(), further.begin(), further.end());
    return changes;
  }

 private:
  void compare(const Py* now, ImageChanges& changes) {
    const std::size_t size = words_.size(), block = kBlockSlots * shape_.words, run = kBlocksPerRun * block;
    const auto differs = [&](std::size_t at, std::size_t length) {
      const std::span<const Py> present(now + at, std::min(length, size - at));
      return std::memcmp(present.data(), &words_[at], present.size_bytes()) != 0;
    };
    for (std::size_t first = 0; first < size; first += run) {
      if (!differs(first, run)) continue;
      for (std::size_t begin = first; begin < std::min(size, first + run); begin += block) {
        if (!differs(begin, block)) continue;
        for (std::size_t at = begin; at < std::min(size, begin + block); at += shape_.words)
          if (!std::equal(now + at, now + at + shape_.words, &words_[at])) change(now + at, &words_[at], changes);
      }
    }
  }

  void change(const Py* slot, Py* earlier, ImageChanges& changes) const {
    const bool is_overwritten = shape_.kind == SlotShape::Kind::dict && shape_.key(slot) == shape_.key(earlier);
    const bool was_free = shape_.kind == SlotShape::Kind::set && !shape_.key(earlier);
    if (is_overwritten && shape_.key(slot)) changes.replaced.push_back(shape_.value(earlier));
    changes.continues = changes.continues && (is_overwritten || was_free);
    add(slot, changes);
    std::copy_n(slot, shape_.words, earlier);
  }

  void add(const Py* slot, ImageChanges& changes) const {
    if (!shape_.key(slot)) return;
    changes.added.push_back(shape_.key(slot));
    if (shape_.kind == SlotShape::Kind::dict) changes.added.push_back(shape_.value(slot));
  }

  SlotShape shape_;
  std::vector<Py> words_;
};

ContainerImage* image_in(Py capsule) {
  return static_cast<ContainerImage*>(api.PyCapsule_GetPointer(capsule, nullptr));
}

Object new_image() {
  return Object::own(api.PyCapsule_New(new ContainerImage(), nullptr, [](Py capsule) { delete image_in(capsule); }));
}

/// Returns `added` and `replaced` as tuples. The second is None unless the container continues its earlier content.
std::pair<Object, Object> follow_container(Py container, Py capsule) {
  ContainerImage* image = image_in(capsule);
  if (!image) throw Raised();
  std::optional<ContainerParts> parts;
  const ImageChanges changes = image->follow(slots_of(container, parts));
  return {tuple_of(changes.added), changes.continues ? tuple_of(changes.replaced) : none()};
}

const bool registered =
    add_native<0>("new_image", [](Arguments) { return new_image(); }) &&
    add_native<2>("follow_container", [](Arguments given) { return follow_container(given[0], given[1]); });

}  // namespace

}  // namespace conclave::python
