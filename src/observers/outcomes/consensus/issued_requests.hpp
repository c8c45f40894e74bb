// The requests that clients have issued, Byzantine ones included: when, and whether they were executed and completed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "core/containers/packed_table.hpp"
#include "core/event.hpp"
#include "core/options/time_window.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

class IssuedRequests {
 public:
  using Name = std::pair<AgentId, std::uint64_t>;  ///< The client and its number for the request.

  void issue(const Event& event, const RequestIssued& issued);
  void complete(const Name& name);
  /// The client has accepted a refusal, so the request is no longer open.
  void refuse(const Name& name);
  /// Notes an honest replica's execution. Returns when the request was first issued, if a client was seen to issue it.
  std::optional<Time> execute(const Executed& executed, Time now);

  std::uint64_t issued() const { return issued_; }
  std::uint64_t completed() const { return completed_; }
  std::uint64_t refused() const { return refused_; }
  /// The requests that have no answer, each with the digest that it was last issued with.
  const std::map<Name, Digest>& open() const { return open_; }
  /// Requires the digest of an open request.
  bool executed(const Digest& digest) const;

 private:
  struct Unsettled {
    Name name;
    Time issued;
    bool read_only = false;
    std::optional<Time> executed{};  ///< The time of its first execution.
    bool completed = false;
  };
  using ByDigest = std::map<std::uint64_t, Unsettled>;  ///< The keys are the hashes of the digests.
  /// The data that identifies a settled request, which replicas that have lost their state can execute in another slot.
  struct Row {
    Time issued;
    std::uint64_t digest_tag = 0;
    std::uint64_t completed = 0;
  };

  static std::uint64_t tag_of(std::uint64_t hash);
  void settle_if_done(ByDigest::iterator request);

  ByDigest unsettled_;
  std::map<Name, Digest> open_;
  std::map<AgentId, PackedTable<Row>> rows_;  ///< Each client's table has the request's number as its key.
  std::uint64_t issued_ = 0;
  std::uint64_t completed_ = 0;
  std::uint64_t refused_ = 0;
};

}  // namespace conclave
