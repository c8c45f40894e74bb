// The messages by which validators of Mysticeti get the blocks that they lack.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "protocols/consensus/mysticeti/block.hpp"
#include "protocols/consensus/mysticeti/header.hpp"

namespace conclave {

/// The sender makes no progress. Each of the two sends its latest block if the other has not received it.
struct MysticetiStatus : RecordOf<MysticetiStatus> {
  static constexpr std::string_view kName = "mysticeti_status";
  /// The round of the sender's latest block.
  std::uint64_t made = 0;
  /// The highest round in which the sender has received a block of the receiver.
  std::uint64_t received = 0;
  /// True if this status answers another one, so that it gets no status in return.
  bool reply = false;
  static void fields(auto& self, auto& field) {
    field("made", self.made);
    field("received", self.received);
    field("reply", self.reply);
  }
};

struct MysticetiFetch : RecordOf<MysticetiFetch> {
  static constexpr std::string_view kName = "mysticeti_fetch";
  std::vector<MysticetiRef> blocks;
  /// Both empty, or two rounds for each author: the sender also wants all blocks of that author between them. In
  /// `below`, 0 sets no limit.
  std::vector<std::uint64_t> above;
  std::vector<std::uint64_t> below;
  /// The highest round in the sender's DAG.
  std::uint64_t reached = 0;
  /// The time of the fetch, by the sender's clock.
  std::uint64_t asked_ns = 0;
  static void fields(auto& self, auto& field) {
    field("blocks", self.blocks);
    field("above", self.above);
    field("below", self.below);
    field("reached", self.reached);
    field("asked_ns", self.asked_ns);
  }
  /// Requires a range for this author.
  bool spans(std::uint64_t round, std::uint32_t author) const {
    return round > above[author] && (below[author] == 0 || round < below[author]);
  }
};

/// The answer to a fetch, in the order in which the sender has accepted the blocks.
struct MysticetiBlocks : RecordOf<MysticetiBlocks> {
  static constexpr std::string_view kName = "mysticeti_blocks";
  std::vector<MysticetiBlockPtr> blocks;
  /// True if the limit of an answer has left blocks out.
  bool more = false;
  /// The `asked_ns` of the fetch that this message answers.
  std::uint64_t asked_ns = 0;
  static void fields(auto& self, auto& field) {
    field("blocks", self.blocks);
    field("more", self.more);
    field("asked_ns", self.asked_ns);
  }
  const Record* forwarded_at(std::size_t at) const { return at < blocks.size() ? blocks[at].get() : nullptr; }
};

/// A fetch by a validator whose snapshot has executed some of the blocks that it lacks.
struct MysticetiHeaderFetch : RecordOf<MysticetiHeaderFetch> {
  static constexpr std::string_view kName = "mysticeti_header_fetch";
  /// Headers suffice for the blocks that the slots up to this one have ordered.
  std::uint64_t executed = 0;
  /// The MysticetiFetch that names the wanted blocks.
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("executed", self.executed);
    field("body", self.body);
  }
};

/// The answer to a MysticetiHeaderFetch.
struct MysticetiHeaders : RecordOf<MysticetiHeaders> {
  static constexpr std::string_view kName = "mysticeti_headers";
  std::vector<MysticetiHeader> headers;
  /// A MysticetiBlocks with the blocks that are sent whole.
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("headers", self.headers);
    field("body", self.body);
  }
};

}  // namespace conclave
