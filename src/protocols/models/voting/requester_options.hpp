// The options of `vote_requester`, their checks and its derived deadline.
#pragma once

#include <optional>

#include "protocols/models/voting/voter_options.hpp"
#include "words/models/vote_rule.hpp"

namespace conclave {

struct RequesterOptions : VoteOptions {
  /// For an aggregate, GCC 12 warns falsely that `voters` may be uninitialised when an exception unwinds it.
  RequesterOptions();

  std::optional<Duration> deadline{};
  CallerOptions caller{};
  CallPlan calls{};
  VoteLogOptions log{};
  static const ParamTable& params();

  void check(const Deployment& deployment, const Value& written, Diagnostics& diagnostics) const;
  void derive(const Deployment& deployment, Derivation& derivation);
};

}  // namespace conclave
