// Passes values between processes that were forked from one parent, so pointers to static data stay valid. A struct
// that is not trivially copyable lists its members: `auto members() { return std::tie(a, b); }`.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "core/value.hpp"

namespace conclave {

struct TransferWriter {
  std::string bytes;
  void copy(const void* part, std::size_t size) { bytes.append(static_cast<const char*>(part), size); }
  static bool admits(std::size_t) { return true; }
};

struct TransferReader {
  std::string_view rest;
  bool cut_off = false;
  void copy(void* part, std::size_t size) {
    if (admits(size)) rest.remove_prefix(rest.copy(static_cast<char*>(part), size));
  }
  /// Whether this many bytes, or elements of at least one byte, can follow.
  bool admits(std::size_t count) {
    cut_off = cut_off || count > rest.size();
    return !cut_off;
  }
};

/// Passes each plain part of the item to the channel, which either reads its bytes or overwrites them.
template <class T, class Channel>
void transfer_parts(T& item, Channel& channel) {
  const auto each = [&](auto&... parts) -> void { (transfer_parts(parts, channel), ...); };
  if constexpr (std::is_trivially_copyable_v<T>) {
    channel.copy(static_cast<void*>(&item), sizeof item);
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
    if (!channel.admits(size)) return;
    item.resize(size);
    if constexpr (std::is_same_v<T, std::string>) {
      channel.copy(item.data(), size);
    } else {
      for (auto& element : item) each(element);
    }
  }
}

template <class T>
std::string to_transferred(T item) {
  TransferWriter writer;
  transfer_parts(item, writer);
  return std::move(writer.bytes);
}

/// Overwrites the item. Returns false unless the bytes are exactly those of one item.
template <class T>
bool read_transferred(std::string_view bytes, T& item) {
  TransferReader reader{bytes};
  transfer_parts(item, reader);
  return !reader.cut_off && reader.rest.empty();
}

/// Requires the bytes of to_transferred().
template <class T>
T from_transferred(std::string_view bytes) {
  T item{};
  read_transferred(bytes, item);
  return item;
}

}  // namespace conclave
