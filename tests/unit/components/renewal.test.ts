import { renewalNotice } from "../../../components/certificates/own-ca";

const notice = (now: string) =>
  renewalNotice(
    "the CA etcd CA",
    "2031-01-01T00:00:00Z",
    { duration: "87600h", renewBefore: "8760h" },
    Date.parse(`${now}T00:00:00Z`),
  );

test("a renewal is announced from a month before it until the certificate expires", () => {
  expect(notice("2029-11-01")).toBeUndefined();
  expect(notice("2029-12-15")).toBe(
    "the CA etcd CA expires on 2031-01-01. Only an update renews it: run one between 2030-01-01 and 2031-01-01",
  );
  expect(notice("2030-06-01")).toContain("expires on 2031-01-01");
  expect(notice("2031-01-01")).toBeUndefined();
});

test("the renewal of a short-lived certificate is not announced at the begin of its life", () => {
  const of = (now: string) =>
    renewalNotice("x", "2030-01-02T00:00:00Z", { duration: "24h", renewBefore: "8h" }, Date.parse(now));
  expect(of("2030-01-01T04:00:00Z")).toBeUndefined();
  expect(of("2030-01-01T12:00:00Z")).toContain("expires on 2030-01-02");
});
