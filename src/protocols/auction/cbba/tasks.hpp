// The properties of CBBA's tasks for one agent. They follow from a task's number, so messages carry only the number.
#pragma once

#include <cstdint>
#include <memory>

#include "protocols/auction/cbba/options.hpp"
#include "protocols/auction/cbba/places.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class BundleTaskSource {
 public:
  BundleTaskSource(const CbbaOptions& options, const Deployment& deployment);

  std::uint32_t capacity() const { return capacity_; }
  Place home() const { return home_; }
  Travel travel() const { return rules_.travel; }
  /// Returns the worth of the tasks that are known at the start.
  BundleWorth worth() const;

  // Tasks are numbered from 1. Those of a workload use the rows of the list in turn.
  /// Returns the task's value less this agent's cost, or 0 if the agent cannot do the task.
  Millionths score(std::uint64_t task) const;
  Place place(std::uint64_t task) const;
  std::uint64_t operations(std::uint64_t task) const;
  /// The time that this agent expects to compute the task.
  Duration work(std::uint64_t task) const;

 private:
  Place random_place(const Stream& draws) const { return to_place(places_.random_point(draws)); }
  const BundleTask& row(std::uint64_t task) const;

  CbbaRules rules_;
  BundleTasks tasks_;
  std::uint32_t capacity_;
  KnownCosts known_;
  Stream cost_draws_;
  Stream place_draws_;
  /// The area in which random places lie. No other member of it is set.
  GroupPlaces places_;
  Place home_;
};

}  // namespace conclave
