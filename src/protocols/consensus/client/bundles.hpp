// The bundles of a client with the option `bundle`: the one that is filling, and those that await their result.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "core/assert.hpp"
#include "protocols/consensus/bundler.hpp"
#include "protocols/consensus/client/options.hpp"

namespace conclave {

/// While a transaction waits, its bundle is below the limit and the timer runs.
class ClientBundles {
 public:
  static constexpr TimerKey kWaitTimer{.name = 1};

  explicit ClientBundles(const BundleOptions& options) : options_(options) {}

  /// Calls `on_sealed` with each bundle that the transaction completes: the one that has no room for it, and its own.
  /// A bundle stays valid until it is completed or failed.
  template <class OnSealed>
  void add(const View& view, const Request& transaction, Outbox& out, const OnSealed& on_sealed) {
    if (!bundler_.empty() && bundler_.waiting_bytes() + transaction.payload_bytes > options_.bytes.bytes) {
      out.cancel_timer(kWaitTimer);
      on_sealed(seal(view, out));
    }

    const bool is_first = bundler_.empty();
    bundler_.add(transaction);
    if (bundler_.waiting_bytes() >= options_.bytes.bytes) {
      if (!is_first) out.cancel_timer(kWaitTimer);
      on_sealed(seal(view, out));
    } else if (is_first) {
      due_ = view.now + options_.wait;
      out.set_timer(kWaitTimer, options_.wait);
    }
  }

  /// Returns the bundle that the timer seals, or null if no transaction waits.
  const SealedBundle* on_timer(const View& view, Outbox& out) { return bundler_.empty() ? nullptr : &seal(view, out); }

  /// Sets the timer again, which has been lost with the host.
  void on_restart(const View& view, Outbox& out) const {
    if (!bundler_.empty()) out.set_timer(kWaitTimer, std::clamp(due_ - view.now, Duration::zero(), options_.wait));
  }

  /// Each of these requires the number of a sealed bundle that has not ended.
  std::optional<std::uint32_t> stated_count(std::uint64_t number) const { return sealed_.at(number).stated_count(); }
  void complete(std::uint64_t number, Outbox& out) { Bundler::report_completion(take(number).transactions, out); }
  void fail(std::uint64_t number, Outbox& out) { Bundler::report_failure(take(number).transactions, out); }

 private:
  const SealedBundle& seal(const View& view, Outbox& out) {
    SealedBundle bundle = bundler_.seal();
    CONCLAVE_ASSERT(bundler_.empty());
    Bundler::report_start(view, bundle.transactions, out);

    const std::uint64_t number = bundle.number();
    return sealed_.insert_or_assign(number, std::move(bundle)).first->second;
  }

  SealedBundle take(std::uint64_t number) {
    auto entry = sealed_.extract(number);
    CONCLAVE_ASSERT(!entry.empty());
    return std::move(entry.mapped());
  }

  BundleOptions options_;
  Bundler bundler_;
  Time due_{};  ///< The time at which the waiting transactions are sealed at the latest.
  std::map<std::uint64_t, SealedBundle> sealed_;  ///< The key is the bundle's number.
};

}  // namespace conclave
