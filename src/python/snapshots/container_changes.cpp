// Finds out which containers have changed, for `conclave/_components/_snapshots.py`. A container's shadow is a list of
// its parts as they were: its elements, or the keys and values of a dict in turn. Parts are compared by identity.

#include <algorithm>
#include <span>
#include <vector>

#include "python/cpython/native.hpp"
#include "python/snapshots/container_parts.hpp"

namespace conclave::python {

namespace {

bool are_same_parts(std::span<const Py> some, std::span<const Py> others) {
  return std::equal(some.begin(), some.end(), others.begin(), others.end());
}

/// The position of the first part that differs from the shadow, and the container's parts from there on.
std::pair<std::size_t, Object> changed_parts(Py container, Py shadow) {
  const ContainerParts now(container), before(shadow);
  std::size_t same = std::min(now.all().size(), before.all().size());
  // Most changes append, and comparing for equality is much faster than searching for the difference.
  if (!are_same_parts(now.all().first(same), before.all().first(same)))
    same = static_cast<std::size_t>(std::ranges::mismatch(now.all(), before.all()).in1 - now.all().begin());
  return {same, tuple_of(now.all().subspan(same))};
}

/// `watched` is a dict whose values are tuples of a container and its shadow. Returns the keys of those that differ.
std::vector<Object> changed_containers(Py watched) {
  std::vector<Object> changed;
  Py key = nullptr, pair = nullptr;
  for (PySize position = 0; api.PyDict_Next(watched, &position, &key, &pair) != 0;) {
    const ContainerParts now(api.PyTuple_GetItem(pair, 0)), before(api.PyTuple_GetItem(pair, 1));
    if (!are_same_parts(now.all(), before.all())) changed.push_back(Object::borrow(key));
  }
  return changed;
}

const bool registered =
    add_native<2>("changed_parts", [](Arguments given) { return changed_parts(given[0], given[1]); }) &&
    add_native<1>("changed_containers", [](Arguments given) { return changed_containers(given[0]); });

}  // namespace

}  // namespace conclave::python
