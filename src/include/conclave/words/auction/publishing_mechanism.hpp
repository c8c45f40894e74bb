// A base class that gives a mechanism the option `publish`.
#pragma once

#include <string_view>
#include <utility>

#include "words/auction/rules.hpp"

namespace conclave {

template <>
struct Choices<Disclosure> {
  static constexpr std::pair<Disclosure, std::string_view> kNames[] = {
      {Disclosure::none, "none"}, {Disclosure::winner, "winner"}, {Disclosure::bids, "bids"}};
};

class PublishingMechanism : public Mechanism {
 public:
  struct Options {
    Disclosure publish = Disclosure::none;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add(
          "publish", &Options::publish,
          "results that all bidders receive: none, the winner and its payment, or also the prices of all bids");
      return table;
    }
  };

  PublishingMechanism(const Options& options, const NoOptions&) : publish_(options.publish) {}
  Disclosure publishes() const override { return publish_; }

 private:
  Disclosure publish_;
};

}  // namespace conclave
