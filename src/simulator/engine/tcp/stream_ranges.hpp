// A set of bytes of a stream.
#pragma once

#include <cstdint>
#include <map>

#include "simulator/engine/tcp/burst.hpp"

namespace conclave {

class StreamRanges {
 public:
  bool empty() const { return ends_.empty(); }
  std::uint64_t bytes() const { return bytes_; }
  /// The lowest bytes without a gap. Requires !empty().
  StreamRange front() const { return {ends_.begin()->first, ends_.begin()->second}; }
  /// Requires that none of the bytes is in the set.
  void add(StreamRange range);
  /// Requires that all of the bytes are in the set.
  void remove(StreamRange range);
  /// Removes those of the bytes that are in the set.
  void subtract(StreamRange range);

 private:
  /// Each entry maps the first byte of a range to its end. No two ranges touch.
  std::map<std::uint64_t, std::uint64_t> ends_;
  std::uint64_t bytes_ = 0;
};

}  // namespace conclave
