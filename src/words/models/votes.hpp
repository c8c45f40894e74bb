// The messages and events of voting. A poll is the vote on one task; it has the number of the requester's request.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "words/models/answer_events.hpp"
#include "words/models/tokens.hpp"

namespace conclave {

/// The reasons why a poll has no result.
inline constexpr std::string_view kSplitVote = "split vote";       ///< No answer could have reached the needed votes.
inline constexpr std::string_view kTiedVote = "tie";               ///< Several answers have the most votes.
inline constexpr std::string_view kTooFewVotes = "too few votes";  ///< Missing votes or abstentions were needed.
inline constexpr std::string_view kNoTally = "no tally";           ///< Too few replicas have reported the result.

/// Asks a voter for its answer.
struct VoteRequest : RecordOf<VoteRequest> {
  static constexpr std::string_view kName = "vote_request";
  std::uint64_t poll = 0;
  TaskKey task = 0;
  std::uint32_t sample = 0;
  bool logged = false;                 ///< The vote goes to the replicas, not to the requester.
  std::optional<TokenUsage> tokens{};  ///< The token counts that the workload replays.
  Meaning meaning() const { return {MessageRole::request}; }
  static void fields(auto& self, auto& field) {
    field("poll", self.poll);
    field("task", self.task);
    field("sample", self.sample);
    field("logged", self.logged);
    field("tokens", self.tokens);
  }
};

/// The poll has ended without this voter.
struct VoteCancel : RecordOf<VoteCancel> {
  static constexpr std::string_view kName = "vote_cancel";
  std::uint64_t poll = 0;
  static void fields(auto& self, auto& field) { field("poll", self.poll); }
};

struct ModelVote : RecordOf<ModelVote> {
  static constexpr std::string_view kName = "model_vote";
  std::uint64_t poll = 0;
  Answer answer = kNoAnswer;  ///< kNoAnswer is an abstention.
  Meaning meaning() const { return {MessageRole::vote}; }
  static void fields(auto& self, auto& field) {
    field("poll", self.poll);
    field("answer", self.answer);
  }
};

/// A replica tells the requester how a poll has ended.
struct TallyReport : RecordOf<TallyReport> {
  static constexpr std::string_view kName = "tally_report";
  std::uint64_t poll = 0;
  Answer answer = kNoAnswer;
  std::string reason{};  ///< It is empty if there is an answer.
  bool all_voted = false;
  Meaning meaning() const { return {MessageRole::reply}; }
  static void fields(auto& self, auto& field) {
    field("poll", self.poll);
    field("answer", self.answer);
    field("reason", self.reason);
    field("all_voted", self.all_voted);
  }
};

struct PollOpened : RecordOf<PollOpened> {
  static constexpr std::string_view kName = "poll_opened";
  std::uint64_t poll = 0;
  TaskKey task = 0;
  static void fields(auto& self, auto& field) {
    field("poll", self.poll);
    field("task", self.task);
  }
};

/// A voter, or a requester without voters, has the model's answer for one sample.
struct VoteCast : RecordOf<VoteCast> {
  static constexpr std::string_view kName = "vote_cast";
  AgentId requester = kNobody;
  TaskKey task = 0;
  std::uint32_t sample = 0;
  Answer answer = kNoAnswer;  ///< It is kNoAnswer if its conversation failed.
  static void fields(auto& self, auto& field) {
    field("requester", self.requester);
    field("task", self.task);
    field("sample", self.sample);
    field("answer", self.answer);
  }
};

/// The requester, or a replica, has counted the votes.
struct PollClosed : RecordOf<PollClosed> {
  static constexpr std::string_view kName = "poll_closed";
  AgentId requester = kNobody;
  std::uint64_t poll = 0;
  TaskKey task = 0;
  Answer answer = kNoAnswer;
  std::string reason{};         ///< It is empty if there is an answer.
  std::vector<Answer> votes{};  ///< Each sample's vote, or kNoAnswer for an abstention or an absent vote.
  std::uint32_t absent = 0;     ///< The number of votes that have not arrived.
  bool at_deadline = false;
  static void fields(auto& self, auto& field) {
    field("requester", self.requester);
    field("poll", self.poll);
    field("task", self.task);
    field("answer", self.answer);
    field("reason", self.reason);
    field("votes", self.votes);
    field("absent", self.absent);
    field("at_deadline", self.at_deadline);
  }
};

}  // namespace conclave
