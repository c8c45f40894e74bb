// Passes values as their bytes from one process to another of the same program. This is no format for stored files.
#pragma once

#include <cstddef>
#include <istream>
#include <string>
#include <type_traits>

#include "simulator/trace/output.hpp"

namespace conclave {

/// Takes a trivially copyable value, a vector or string of such values, or a type with a function `members`.
struct RawWriter {
  Output& out;

  template <class T>
  void operator()(T& value) {
    if constexpr (std::is_trivially_copyable_v<T>) {
      out.write({reinterpret_cast<const char*>(&value), sizeof value});
    } else if constexpr (requires { value.members(*this); }) {
      value.members(*this);
    } else {
      const std::size_t size = value.size();
      (*this)(size);
      if constexpr (std::is_same_v<T, std::string>)
        out.write(value);
      else
        for (auto& item : value) (*this)(item);
    }
  }
};

/// Requires a stream that throws when it ends.
struct RawReader {
  std::istream& in;

  template <class T>
  void operator()(T& value) {
    if constexpr (std::is_trivially_copyable_v<T>) {
      in.read(reinterpret_cast<char*>(&value), sizeof value);
    } else if constexpr (requires { value.members(*this); }) {
      value.members(*this);
    } else {
      std::size_t size = 0;
      (*this)(size);
      value.resize(size);
      if constexpr (std::is_same_v<T, std::string>)
        in.read(value.data(), static_cast<std::streamsize>(size));
      else
        for (auto& item : value) (*this)(item);
    }
  }
};

}  // namespace conclave
