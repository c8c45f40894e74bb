// The ids of the publications that an agent has seen, in bounded memory.
//
// Ids are kept in two generations. When a generation is discarded, only the highest sequence of each origin remains,
// and all lower ones count as seen. A very late copy is therefore discarded, and never delivered a second time.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/time.hpp"
#include "words/gossip/messages.hpp"

namespace conclave {

class SeenIds {
 public:
  /// A generation ends early when it holds this many ids.
  static constexpr std::uint32_t kGenerationMax = 1u << 16;

  /// Each id is kept individually for at least `lifetime`, unless kGenerationMax later ones arrive first.
  explicit SeenIds(Duration lifetime) : lifetime_(lifetime) {}

  bool contains(const GossipId& id) const {
    return current_.contains(id) || previous_.contains(id) || (!floors_.empty() && below_floor(id));
  }
  /// Requires !contains(id) and an origin other than kNobody.
  void insert(const GossipId& id, Time now);
  /// The number of ids that are kept individually.
  std::size_t size() const { return current_.size + previous_.size; }

 private:
  /// A hash set with linear probing. A slot whose origin is kNobody is free.
  struct Generation {
    std::vector<GossipId> slots;
    std::uint32_t size = 0;

    bool contains(const GossipId& id) const { return size > 0 && slots[position(id)].origin != kNobody; }
    void insert(const GossipId& id);
    /// The slot that holds `id`, or the free slot in which it belongs.
    std::size_t position(const GossipId& id) const;
  };
  bool below_floor(const GossipId& id) const;

  Generation current_;
  Generation previous_;
  std::map<AgentId, std::uint64_t> floors_;
  Duration lifetime_;
  Time current_since_{};
};

}  // namespace conclave
