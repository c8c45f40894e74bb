// The options that mean the same in all consensus protocols and their client.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

#include "core/params.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/state_transfer.hpp"

namespace conclave {

/// Appends each common option for which `Options` has a member of that name. All have `retransmit`.
template <class Options>
Params<Options> with_common_params(Params<Options> params) {
  constexpr ByteCount kFillerMost{std::numeric_limits<std::uint32_t>::max()};
  if constexpr (requires { &Options::backoff; })
    params
        .add("backoff", &Options::backoff,
             "factor by which the wait for a leader grows with each view or round that fails; 1 keeps it constant",
             {.least = Factor::of(1)})
        .may_differ();
  if constexpr (requires { &Options::skip_absent_leaders; })
    params.add("skip_absent_leaders", &Options::skip_absent_leaders,
               "do not wait for a leader that has been silent since it caused a timeout; otherwise each of its turns "
               "costs one");
  params
      .add("retransmit", &Options::retransmit,
           "`paced`: a message that is still queued is not repeated, retries back off, answers have a byte limit, and "
           "a congested replica gives none. `eager`: retries at a fixed rate and without limits, which can cause a "
           "retry storm")
      .template add_switch<RetransmitMode::paced, RetransmitMode::eager>("pace", &Options::retransmit,
                                                                         "false is the same as `retransmit: eager`");
  if constexpr (requires { &Options::state; })
    params.add("state", &Options::state, std::string(kStateSizeMeaning), {.most = kFillerMost});
  if constexpr (requires { &Options::context; })
    params.add("context", &Options::context,
               "external validity predicate that every request must satisfy: a component of kind context");
  if constexpr (requires { &Options::reply; })
    params.add("reply", &Options::reply, "size of the payload of each reply to a client", {.most = kFillerMost});
  return params;
}

}  // namespace conclave
