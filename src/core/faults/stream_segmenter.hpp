// How a behaviour decides where the bytes of a stream are divided into segments.
#pragma once

#include <cstdint>
#include <set>

#include "core/faults/stream_interceptor.hpp"

namespace conclave {

class StreamSegmenter : public StreamInterceptor {
 public:
  using StreamInterceptor::StreamInterceptor;

  /// Adds the offsets at which a segment of this size is cut. Each is above 0 and below `size_bytes`.
  virtual void add_cuts(AgentId peer, std::uint64_t size_bytes, std::set<std::uint64_t>& offsets) = 0;
};

}  // namespace conclave
