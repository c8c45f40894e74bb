// How a checker or an outcome keeps a run going after all its work has ended.
#pragma once

#include <cstdint>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "observers/ledgers/subscribers.hpp"

namespace conclave {

/// The end rules call it between events. Each function returns kStartOfRun, false or no agent if it demands nothing.
class EndDemand {
 public:
  /// The time after which the awaited events would come too late, if the planned faults are over at `faults_end`. It is
  /// kNever if the observer waits for an event without a limit of its own.
  virtual Time waits_until(Time /*faults_end*/, Time /*stop_at*/) const { return kStartOfRun; }
  /// The latest deadline of the open cases, if it depends on the work and so does not follow from the options.
  virtual Time latest_deadline(Time /*now*/) const { return kStartOfRun; }
  /// True if the check fails whatever happens after `now`, so that the run need not wait for its work.
  virtual bool has_failed(Time /*now*/) const { return false; }
  /// The clients that can never be served again. The check fails their open requests even if the run ends now.
  virtual std::vector<AgentRange> stranded_clients(Time /*now*/) const { return {}; }
  /// The time by which the effects of the faults up to `faults_end` will have appeared, as far as the events before
  /// `now` show. It must not grow without limit.
  virtual Time effects_due(Time /*faults_end*/, Time /*now*/) const { return kStartOfRun; }

 protected:
  ~EndDemand() = default;
};

/// The joint demand of one check or outcome, which can have several instances and can hold other components.
class JointDemand final : public EndDemand {
 public:
  /// The run does not wait for the events of an instance to which the check does not apply.
  enum class Waits : std::uint8_t { honoured, ignored };

  /// Borrows the demand until the subscription ends.
  Subscription add(const EndDemand& demand, Waits waits) { return members_.add({&demand, waits}); }

  Time waits_until(Time faults_end, Time stop_at) const override;
  Time latest_deadline(Time now) const override;
  bool has_failed(Time now) const override;
  std::vector<AgentRange> stranded_clients(Time now) const override;
  Time effects_due(Time faults_end, Time now) const override;

 private:
  struct Member {
    const EndDemand* demand;
    Waits waits;
  };

  Subscribers<Member> members_;
};

}  // namespace conclave
