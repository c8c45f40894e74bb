// The parts of a container: its elements, or the keys and values of a dict in turn.
#pragma once

#include <span>
#include <vector>

#include "python/cpython/object.hpp"

namespace conclave::python {

/// The beginning of PyListObject.
struct ListLayout {
  PyObject base;
  PySize size;
  Py* items;
};

/// Borrows the parts of a container, which must not change meanwhile.
class ContainerParts {
 public:
  explicit ContainerParts(Py container) {
    if (container->type == api.PyList_Type && api.layouts_are_known) {
      const auto* list = reinterpret_cast<const ListLayout*>(container);
      parts_ = {list->items, static_cast<std::size_t>(list->size)};
      return;
    }
    if (is_instance(container, api.PyDict_Type)) {
      Py key = nullptr, value = nullptr;
      for (PySize position = 0; api.PyDict_Next(container, &position, &key, &value) != 0;)
        collected_.insert(collected_.end(), {key, value});
    } else {
      const Object tuple = Object::own(api.PySequence_Tuple(container));
      for (PySize i = 0, size = api.PyTuple_Size(tuple.get()); i < size; i++)
        collected_.push_back(api.PyTuple_GetItem(tuple.get(), i));
    }
    parts_ = collected_;
  }
  ContainerParts(const ContainerParts&) = delete;
  ContainerParts& operator=(const ContainerParts&) = delete;

  std::span<const Py> all() const { return parts_; }

 private:
  std::vector<Py> collected_;
  std::span<const Py> parts_;
};

}  // namespace conclave::python
