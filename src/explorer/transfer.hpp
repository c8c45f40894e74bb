// Passes values between processes that were forked from one parent, so pointers to static data stay valid. A struct
// that is not trivially copyable lists its members: `auto members() { return std::tie(a, b); }`.
#pragma once

#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "core/value.hpp"

namespace conclave {

/// Calls `copy(address, size)` for each plain part of the item. That either reads the bytes or overwrites them.
template <class T, class Copy>
void transfer_parts(T& item, Copy& copy) {
  const auto each = [&](auto&... parts) -> void { (transfer_parts(parts, copy), ...); };
  if constexpr (std::is_trivially_copyable_v<T>) {
    copy(static_cast<void*>(&item), sizeof item);
  } else if constexpr (requires { item.members(); }) {
    std::apply(each, item.members());
  } else if constexpr (std::is_same_v<T, Value>) {
    each(item.kind, item.text, item.quoted, item.items, item.entries);
  } else if constexpr (std::is_same_v<T, Value::Entry>) {
    each(item.key, item.value);
  } else if constexpr (requires { item.second; }) {
    each(item.first, item.second);
  } else if constexpr (requires { item.has_value(); }) {
    bool present = item.has_value();
    each(present);
    if (present) each(item ? *item : item.emplace());
  } else {
    std::size_t size = item.size();
    each(size);
    item.resize(size);
    for (auto& element : item) each(element);
  }
}

template <class T>
std::string to_transferred(T item) {
  std::string bytes;
  const auto append = [&](const void* part, std::size_t size) { bytes.append(static_cast<const char*>(part), size); };
  transfer_parts(item, append);
  return bytes;
}

template <class T>
T from_transferred(std::string_view bytes) {
  T item{};
  const auto take = [&](void* part, std::size_t size) {
    bytes.remove_prefix(bytes.copy(static_cast<char*>(part), size));
  };
  transfer_parts(item, take);
  return item;
}

}  // namespace conclave
