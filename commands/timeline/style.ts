/** Colours that colour-blind people can tell apart (Okabe and Ito), and that differ in brightness on paper. */
const LIGHT = `--page:#fff;--text:#1a1a1a;--quiet:#5c5c5c;--line:#e2e2e2;--pass:#f4f4f4;--follower:#dcdcdc;
--leader:#0072b2;--on-leader:#fff;--restart:#e69f00;--on-restart:#000;--other:#767676;--failed:#c1272d;`;
const DARK = `--page:#15171a;--text:#ececec;--quiet:#a8a8a8;--line:#303338;--pass:#1e2125;--follower:#3a3e44;
--leader:#56b4e9;--on-leader:#000;--restart:#e69f00;--on-restart:#000;--other:#8d8d8d;--failed:#ff6b5e;`;

export const STYLE = `
:root{${LIGHT}}
@media screen and (prefers-color-scheme:dark){:root{${DARK}}}
*{box-sizing:border-box;print-color-adjust:exact;-webkit-print-color-adjust:exact}
body{margin:0 auto;padding:24px;max-width:1240px;background:var(--page);color:var(--text);
font:15px/1.45 system-ui,sans-serif}
h1{margin:0;font-size:26px}
.when{margin:2px 0 16px;color:var(--quiet)}
dl{display:flex;flex-wrap:wrap;gap:8px 36px;margin:0 0 20px}
dt{font-size:13px;color:var(--quiet)}
dd{margin:0;font-size:18px;font-weight:600}
.note{padding:8px 12px;border-left:4px solid var(--restart);background:var(--pass)}
figure{margin:0 0 24px}
figcaption{display:flex;flex-wrap:wrap;gap:4px 20px;margin-bottom:10px;font-size:13px}
figcaption i{display:inline-block;width:22px;height:12px;margin-right:6px;vertical-align:-1px}
.wide{overflow-x:auto}
svg{display:block;width:100%;min-width:860px;font:12px system-ui,sans-serif;fill:var(--text)}
.grid,.level{stroke:var(--line)}
.tick,.clock,.pass-label,.in-restart{text-anchor:middle}
.clock,.unit,.pass-label{fill:var(--quiet)}
.name,.unit{text-anchor:end}
.name{font-size:13px}
.pass{fill:var(--pass)}
.follower{fill:var(--follower);background:var(--follower)}
.leader{fill:var(--leader);background:var(--leader)}
.restart{fill:var(--restart);background:var(--restart)}
.other{fill:var(--other);background:var(--other)}
.write{fill:var(--leader)}
.failed{fill:var(--failed);background:var(--failed)}
.in-leader{fill:var(--on-leader)}
.in-restart{fill:var(--on-restart)}
.beside{paint-order:stroke;stroke:var(--page);stroke-width:3px}
.move path{fill:none;stroke:var(--leader);stroke-width:2}
.move .head{fill:var(--leader);stroke:none}
table{width:100%;border-collapse:collapse;font-size:14px}
th{text-align:left;font-weight:600}
th,td{padding:3px 12px 3px 0;border-bottom:1px solid var(--line);white-space:nowrap;font-variant-numeric:tabular-nums}
th:last-child,td:last-child{width:100%;white-space:normal}
.bar{position:relative;min-width:240px}
.bar i{position:absolute;top:8px;height:10px;min-width:2px}
tr{break-inside:avoid}
@page{size:A4 landscape;margin:12mm}
@media print{body{padding:0;max-width:none}svg{min-width:0}}
`;
