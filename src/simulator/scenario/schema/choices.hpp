// How a scenario writes the values of its enumerations.
#pragma once

#include <string_view>
#include <utility>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

template <>
struct Choices<NetworkModel> {
  static constexpr std::pair<NetworkModel, std::string_view> kNames[] = {{NetworkModel::message, "message"},
                                                                         {NetworkModel::flow, "flow"}};
};

template <>
struct Choices<FluidModel> {
  static constexpr std::pair<FluidModel, std::string_view> kNames[] = {
      {FluidModel::equal, "equal"}, {FluidModel::CM02, "CM02"}, {FluidModel::LV08, "LV08"}};
};

template <>
struct Choices<NetworkTransport> {
  static constexpr std::pair<NetworkTransport, std::string_view> kNames[] = {{NetworkTransport::none, "none"},
                                                                             {NetworkTransport::tcp, "tcp"}};
};

template <>
struct Choices<QueueDiscipline> {
  static constexpr std::pair<QueueDiscipline, std::string_view> kNames[] = {{QueueDiscipline::fifo, "fifo"},
                                                                            {QueueDiscipline::fair, "fair"}};
};

template <>
struct Choices<ExecutorChoice> {
  static constexpr std::pair<ExecutorChoice, std::string_view> kNames[] = {{ExecutorChoice::automatic, "automatic"},
                                                                           {ExecutorChoice::exact, "exact"},
                                                                           {ExecutorChoice::windowed, "windowed"}};
};

template <>
struct Choices<ProcessorSharing> {
  static constexpr std::pair<ProcessorSharing, std::string_view> kNames[] = {{ProcessorSharing::own, "own"},
                                                                             {ProcessorSharing::shared, "shared"}};
};

template <>
struct Choices<SignatureScheme> {
  static constexpr std::pair<SignatureScheme, std::string_view> kNames[] = {{SignatureScheme::ed25519, "ed25519"},
                                                                            {SignatureScheme::modelled, "modelled"}};
};

template <>
struct Choices<TraceKept> {
  static constexpr std::pair<TraceKept, std::string_view> kNames[] = {
      {TraceKept::always, "always"}, {TraceKept::small, "small"}, {TraceKept::never, "never"}};
};

template <>
struct Choices<ListLength> {
  static constexpr std::pair<ListLength, std::string_view> kNames[] = {{ListLength::brief, "short"},
                                                                       {ListLength::extended, "long"}};
};

template <>
struct Choices<ExpectedVerdict> {
  static constexpr std::pair<ExpectedVerdict, std::string_view> kNames[] = {{ExpectedVerdict::pass, "pass"},
                                                                            {ExpectedVerdict::fail, "fail"}};
};

}  // namespace conclave
