// The broadcasts that one member keeps, in bounded memory. Each origin has its own share, so a Byzantine origin can
// displace only its own broadcasts. Of those that have left, only the highest sequence remains, and all up to it are
// ignored. A late fragment therefore never causes a second delivery.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "protocols/coded/assembly.hpp"

namespace conclave {

/// Fragments belong together only if they have the same root: an origin can sign several for one id.
struct CodedKey {
  GossipId id;
  Digest root;
  auto operator<=>(const CodedKey&) const = default;
};

struct BufferedBroadcast {
  explicit BufferedBroadcast(CodedRootPtr root)
      : payload_bytes(root->codeword->layout().payload_bytes), assembly(std::move(root)) {}

  std::uint64_t payload_bytes;
  Assembly assembly;
  Time served_until{};                 ///< after this time, nobody is expected to request its fragments
  Time last_useful{};                  ///< when the latest useful fragment arrived
  std::uint64_t repair_timer = 0;      ///< the id of its timer; 0 if it has none
  std::uint32_t requests = 0;          ///< The requests that this member has sent.
  std::uint64_t concurrent_bytes = 0;  ///< The size of all open broadcasts when this one's timer first expired.
  bool repaired = false;
  std::map<AgentId, std::uint32_t> answers;  ///< The answers that this member has given, by requester.
};

class CodedBuffer {
 public:
  explicit CodedBuffer(std::uint32_t per_origin) : per_origin_(per_origin) {}

  /// Returns null if the broadcast is not in the buffer.
  BufferedBroadcast* find(const CodedKey& key);
  /// True if a broadcast with this id, or a later one of its origin, has left the buffer.
  bool is_stale(const GossipId& id) const;
  /// Requires that the broadcast is not in the buffer.
  BufferedBroadcast& insert(const CodedKey& key, const CodedRootPtr& root);
  /// Removes and returns the oldest broadcast of the origin, if that has too many.
  std::optional<std::pair<CodedKey, BufferedBroadcast>> evict(AgentId origin);
  /// Frees the origin's decoded payloads that are no longer served.
  void release_payloads(AgentId origin, Time now);

 private:
  struct Origin {
    std::map<CodedKey, BufferedBroadcast> broadcasts;
    std::optional<std::uint64_t> evicted;   ///< the highest sequence
    CodedKey released{{AgentId{}, 0}, {}};  ///< release_payloads() goes on after this key
  };

  std::map<AgentId, Origin> origins_;
  std::uint32_t per_origin_;
};

}  // namespace conclave
