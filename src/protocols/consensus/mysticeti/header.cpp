#include "protocols/consensus/mysticeti/header.hpp"

#include <utility>

namespace conclave {

namespace {

constexpr std::uint32_t kOperationHashBytes = 32;

}  // namespace

MysticetiHeader MysticetiHeader::of(const MysticetiBlock& block) {
  MysticetiHeader header{block.round, block.author, block.slot, block.parents, {}, block.signature};
  for (const ClientRequestPtr& request : block.requests)
    header.requests.push_back({.client = request->client,
                               .number = request->number,
                               .operation_bytes = request->operation.bytes,
                               .operation_hash = {kOperationHashBytes},
                               .subject = request->subject,
                               .transactions = request->transactions,
                               .signature = request->signature});
  return header;
}

std::uint64_t MysticetiHeader::bytes_of(const MysticetiBlock& block) {
  return kMysticetiBlockOverheadBytes + block.parents.size() * kMysticetiRefBytes +
         block.requests.size() * (kRequestOverheadBytes + kOperationHashBytes);
}

MysticetiBlockPtr MysticetiHeader::block() const {
  MysticetiBlock whole{.round = round, .author = author, .slot = slot, .parents = parents, .signature = signature};
  whole.header_only = !requests.empty();
  for (const MysticetiRequestHeader& request : requests)
    whole.requests.push_back(share(ClientRequest{.client = request.client,
                                                 .number = request.number,
                                                 .operation = {request.operation_bytes},
                                                 .subject = request.subject,
                                                 .transactions = request.transactions,
                                                 .signature = request.signature}));
  return share(std::move(whole));
}

}  // namespace conclave
